package batch

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/ledger"
)

// sampleSize is the number of intents that stand for a large pool in a dry run. Netting them takes less than a millisecond.
const sampleSize = 256

// A DryRun shows what a leader could propose now.
type DryRun struct {
	Selectable int // intents; an estimate if a sample stood for the pool, but never zero then

	// Taken and Pending are the result of the selection. They are empty if a sample stood for it.
	Taken   []ledger.BatchIntent
	Pending []ledger.Skipped
}

// DryRun finds out whether a round has anything to decide. Every node asks that before every height, and only the leader needs the selection. So
// the oldest intents stand for a large pool. It selects as a leader does only if none of them can be taken, or if one waits for a reason that its
// wallet has not been told yet.
func (x *Executor) DryRun(op *ledger.Opening) (DryRun, error) {
	if sample, proposable := x.Pool.Sample(x.heldBefore(), sampleSize); proposable > sampleSize {
		sel, err := x.selectWithCutoffs(op, sample, ledger.SelectParams{Time: x.HeaderTime(op, 0), Seed: op.Seed()})
		if err != nil {
			return DryRun{}, fmt.Errorf("selecting from the oldest %d intents: %w", len(sample), err)
		}
		if len(sel.Taken) > 0 && !slices.ContainsFunc(sel.Pending, x.unexplained) {
			return DryRun{Selectable: max(len(sel.Taken), proposable-len(sel.Pending))}, nil
		}
	}

	return x.ExactDryRun(op)
}

// ExactDryRun finds a batch if a leader with this pool would. A sample can show intents as selectable that are not: a newer one with a lower nonce can hold them up.
func (x *Executor) ExactDryRun(op *ledger.Opening) (DryRun, error) {
	sel, err := x.selectBatch(op, request{SelectParams: ledger.SelectParams{Time: x.HeaderTime(op, 0), Seed: op.Seed()}})
	if err != nil {
		return DryRun{}, err
	}
	return DryRun{Selectable: len(sel.Taken), Taken: sel.Intents, Pending: sel.Pending}, nil
}

// unexplained reports whether the pool has another reason for a skipped intent, or none, or keeps one that can never be taken.
func (x *Executor) unexplained(s ledger.Skipped) bool {
	e, ok := x.Pool.Get(s.ID)
	return ok && (s.Permanent || e.Code != s.Code)
}
