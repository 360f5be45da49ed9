package cli

import (
	"strings"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/internal/sanitize"
)

// doubtFlag is the flag of commands that pay or plan the rows of a file.
//
// A doubt is anything that speaks against a row without proving it wrong. A terminal shows the doubts and asks.
// Without a terminal they stop the command, and --yes does not accept them.
type doubtFlag struct {
	AllowDoubtful bool `help:"Accept the doubts that the command lists, such as hidden or struck rows."`
}

// refuse returns an error that lists all doubts, unless there is none or the user has accepted them.
func (f doubtFlag) refuse(doubts []string) error {
	if len(doubts) == 0 || f.AllowDoubtful {
		return nil
	}

	var lines strings.Builder
	for _, doubt := range doubts {
		lines.WriteString("\n" + sanitize.Line(doubt))
	}

	return badInput("nothing is signed or written, because of %s; do what each line says, "+
		"or pass --allow-doubtful to go on as it describes:%s", plural.Count(len(doubts), "doubt"), &lines)
}
