package wire

import (
	"fmt"
	"strings"
)

// A Gap is a run of settled heights that a node does not hold.
type Gap struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// Incomplete is the part of a list that names the heights which the list leaves out. It is zero if
// the list is complete. Every page of a list has it.
type Incomplete struct {
	Missing  []Gap    `json:"missing,omitempty"`
	First    uint64   `json:"first,omitempty"`
	Archives []string `json:"archives,omitempty"`
	Notice   string   `json:"notice,omitempty"`
}

// NewIncomplete describes a list that lacks the heights of some gaps, which are in ascending order.
func NewIncomplete(missing []Gap, archives []string) Incomplete {
	if len(missing) == 0 {
		return Incomplete{}
	}
	notice := fmt.Sprintf("This list may be incomplete: the node does not keep %s. Ask an archive for the rest.%s",
		DescribeGaps(missing), ArchivesText(archives))
	return Incomplete{Missing: missing, First: missing[len(missing)-1].Last + 1, Archives: archives, Notice: notice}
}

// MaybeSettled returns the warning for an intent that one of the missing heights may have settled.
func MaybeSettled(missing []Gap, archives []string) string {
	return fmt.Sprintf("it may be settled already: this node does not keep %s. "+
		"Look it up at an archive before you sign it again, or you may pay twice.%s",
		DescribeGaps(missing), ArchivesText(archives))
}

// gapsInText bounds the gaps that a text names one by one.
const gapsInText = 4

// DescribeGaps returns gaps for people, such as "heights 1 to 7, 12".
func DescribeGaps(gaps []Gap) string {
	var words []string
	for _, g := range gaps[:min(len(gaps), gapsInText)] {
		if g.First == g.Last {
			words = append(words, fmt.Sprint(g.First))
		} else {
			words = append(words, fmt.Sprintf("%d to %d", g.First, g.Last))
		}
	}

	switch {
	case len(gaps) == 1 && gaps[0].First == gaps[0].Last:
		return "height " + words[0]
	case len(gaps) > gapsInText:
		words = append(words, fmt.Sprintf("and others up to %d", gaps[len(gaps)-1].Last))
	}
	return "heights " + strings.Join(words, ", ")
}

// archivesInRemedy bounds the addresses in a remedy, which a person reads.
const archivesInRemedy = 3

// ArchivesText names archives at the end of a remedy. Any peer can name an address, so one with
// spaces or characters outside printable ASCII is left out: it could pass for the node's own
// advice.
func ArchivesText(urls []string) string {
	var plain []string
	for _, u := range urls {
		if len(plain) < archivesInRemedy && !strings.ContainsFunc(u, func(r rune) bool { return r <= ' ' || r > '~' }) {
			plain = append(plain, u)
		}
	}

	if len(plain) == 0 {
		return ""
	}
	return " Peers that claim to be archives (unverified, so sign nothing there): " + strings.Join(plain, " ")
}
