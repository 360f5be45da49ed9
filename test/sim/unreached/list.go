package main

import (
	"fmt"
	"strings"
)

// forwarding is the entry for all blocks that only return an error which they have got.
const forwarding = "every block that only passes an error on"

// An entry names a function or a block that no seed has to reach.
type entry struct{ name, reason string }

func (e entry) covers(b block) bool {
	return e.name == b.place() || e.name == b.name() || (e.name == forwarding && b.forwards)
}

// parseList reads paragraphs that each have a reason, in lines that begin with #, and then entries.
func parseList(text string) (list []entry, err error) {
	reason := ""

	for i, line := range strings.Split(text, "\n") {
		switch comment, isComment := strings.CutPrefix(line, "#"); {
		case line == "":
			reason = ""
		case isComment:
			reason = strings.TrimSpace(reason + comment)
		case reason == "":
			return nil, fmt.Errorf("line %d has no reason; begin its paragraph with a comment", i+1)
		default:
			list = append(list, entry{name: line, reason: reason})
		}
	}

	return list, nil
}
