package consensus

import (
	"cmp"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An outlookGate also refuses the submissions that would only wait in the pool until they expire. Gossip is exempt,
// because a peer may have admitted the intent before it knew better, and the pools should agree.
type outlookGate struct {
	windowGate
	cutoffs ledger.Cutoffs
}

// AdmitSubmitted refuses a move beyond its session's confirmed volume, and the buy of a superseded ask.
func (g outlookGate) AdmitSubmitted(i *intent.Intent, now int64) error {
	if err := g.windowGate.AdmitSubmitted(i, now); err != nil || (i.Signer == nil && i.Kind != intent.Buy) {
		return err
	}

	s := g.status.Status()
	op := cmp.Or(s.Opening, g.Opening)

	if err := s.Union.AdmitVolume(op, i, now); err != nil || i.Kind != intent.Buy {
		return err
	}

	return op.Outlook(s.Union, g.cutoffs, g.pool).AdmitBuy(i)
}
