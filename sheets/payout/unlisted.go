package payout

import (
	"slices"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// Unlisted returns an error if the node's complete history lacks rows that [Payout.Plan] has found paid.
// The rows stay paid, because a node that lags or lies must not reopen them.
func (p *Payout) Unlisted() error {
	rows := slices.DeleteFunc(p.Sheet.In(Paid), func(r *Row) bool {
		return r.other != nil || p.past.Listed(*r.ID) != nil
	})
	if len(rows) == 0 || p.past.Incomplete != "" {
		return nil
	}

	return usererr.Check.Errorf("the node's history lacks %s that this home has seen settled, first line %d (%s); "+
		"the node may be behind, so ask another with --node; if the network was restored from a copy, "+
		"pay the file from a new home", plural.Count(len(rows), "row"), rows[0].Line, rows[0].ID)
}
