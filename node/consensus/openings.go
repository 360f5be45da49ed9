package consensus

import "github.com/phantom-paradox/paradox/ledger"

// An opener opens a state at a cut. It takes the events after a number, because it has applied the others already.
type opener struct {
	after uint64
	open  func(events []ledger.Event) (*ledger.Opening, error)
}

// nearestOpener returns the opener that needs the fewest events to bring a state to an event. The known openings can
// be nil, of other states, or past that event.
func nearestOpener(state *ledger.State, to uint64, known ...*ledger.Opening) opener {
	best := opener{after: state.Cut().Number, open: state.Open}

	for _, op := range known {
		if op != nil && op.State() == state && best.after <= op.Cut().Number && op.Cut().Number <= to {
			best = opener{after: op.Cut().Number, open: op.Extend}
		}
	}

	return best
}
