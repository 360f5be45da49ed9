package payout

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/internal/plural"
)

// Unlisted returns a warning if the node's complete history lacks rows that [Payout.Plan] has found paid, or else "".
// The rows stay paid, because a node that lags or lies must not reopen them.
func (p *Payout) Unlisted() string {
	rows := slices.DeleteFunc(p.Sheet.In(Paid), func(r *Row) bool { return p.past.Listed(*r.ID) != nil })
	if len(rows) == 0 || p.past.Incomplete != "" {
		return ""
	}

	return fmt.Sprintf("warning: the node's history lacks %s that this home has seen settled, first line %d (%s); "+
		"the node may be behind, or the network was restored from a copy; ask another node before you pay again\n",
		plural.Count(len(rows), "row"), rows[0].Line, rows[0].ID)
}
