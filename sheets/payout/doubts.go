package payout

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// Doubts returns all that speaks against the rows that are about to be paid, without proving them wrong.
// The plan must be made first, since a row that a height has taken has no doubt.
func (s *Sheet) Doubts() (doubts []string) {
	if !slices.ContainsFunc(s.Rows, (*Row).isOpen) {
		return nil
	}

	doubts = slices.Clone(s.Ambiguities)

	for _, r := range s.Rows {
		if r.isOpen() && r.guess != "" {
			doubts = append(doubts, fmt.Sprintf("line %d: %s", r.Line, r.against(r.guess)))
		}

		if r.isOpen() && r.assumption != "" {
			doubts = append(doubts, fmt.Sprintf("line %d %s", r.Line, r.assumption))
		}
	}

	return doubts
}

// Ambiguities returns the doubts about how a whole table was read.
func Ambiguities(t *userfile.Table, units GuessedUnits) []string {
	if t.Warning() == "" {
		return units.doubts
	}

	return append([]string{t.Warning()}, units.doubts...)
}

// GuessedUnits collects the words of a file that may be another unit than their row's. The zero value is empty.
type GuessedUnits struct {
	// doubts names the first line of each word.
	doubts []string
	seen   map[userfile.Unit]bool
}

// Add looks at the units of a row that is paid in a mint.
func (g *GuessedUnits) Add(n *intent.Network, m intent.Mint, units []userfile.Unit, line int) {
	for _, u := range units {
		if named, _ := mintNamed(n, u.Name); !u.Guess || named.Mint == m.Mint || g.seen[u] {
			continue
		}

		if g.seen == nil {
			g.seen = map[userfile.Unit]bool{}
		}

		g.seen[u] = true
		g.doubts = append(g.doubts, fmt.Sprintf("line %d is paid in %s; %s in the column %s is not taken for a unit",
			line, m.Symbol, userfile.Quote(u.Name), userfile.Quote(u.Column)))
	}
}
