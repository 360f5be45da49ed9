package consensus

import (
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// errUnprovedCut means that this node's state or event log has an event that the vault never made.
var errUnprovedCut = errors.New("this node's events do not lead to the hash that the vault shows; " +
	"restart the node to repair its event log, and see docs/upgrade.md if that does not help")

// checkProved checks that a cut is a point of the chain that ends at the vault's proved head. The vault
// program compares only event numbers, so nothing after a member's vote would notice an invented event.
// The error wraps batch.ErrBehind, because the fault is this node's and not the leader's.
func checkProved(v Vault, cut ledger.Cut) error {
	head, _ := v.Head()
	if cut.Number < head.Number {
		events, err := v.Events(cut.Number, head.Number)
		if err != nil {
			return fmt.Errorf("reading events after %d up to %d: %w", cut.Number, head.Number, err)
		}

		for i := range events {
			cut = cut.After(&events[i])
		}
	}

	if cut != head {
		return fmt.Errorf("%w: %w", batch.ErrBehind, errUnprovedCut)
	}
	return nil
}

// contradicts reports whether an opening has failed because the events do not fit the state, and not because of the
// disk.
func contradicts(err error) bool {
	return errors.Is(err, ledger.ErrBehind) || errors.Is(err, ledger.ErrChain) || errors.Is(err, ledger.ErrConflict)
}

// openAt opens the state at a header's cut, from the nearest of the known openings.
// batch.ErrBehind: the watcher has not seen it yet.
func openAt(v Vault, base *ledger.State, cut ledger.Cut, known ...*ledger.Opening) (*ledger.Opening, error) {
	head, _ := v.Head()
	from := nearestOpener(base, cut.Number, known...)
	after := from.after
	if cut.Number > head.Number {
		return nil, fmt.Errorf("%w: up to event %d, this node has %d", batch.ErrBehind, cut.Number, head.Number)
	}
	if cut.Number < after {
		return nil, fmt.Errorf("%w: its cut is older than the previous header's", batch.ErrInvalid)
	}
	var events []ledger.Event
	if cut.Number > after {
		var err error
		if events, err = v.Events(after, cut.Number); err != nil {
			return nil, fmt.Errorf("reading events after %d up to %d: %w", after, cut.Number, err)
		}
	}

	op, err := from.open(events)
	switch {
	case errors.Is(err, ledger.ErrNotSettled), contradicts(err):
		return nil, fmt.Errorf("%w: %w", batch.ErrInvalid, err)
	case err != nil:
		return nil, fmt.Errorf("opening the state at event %d: %w", cut.Number, err) // this node's own disk
	}
	if op.Cut() != cut {
		return nil, fmt.Errorf("%w: its cut is not a point of this node's event chain", batch.ErrInvalid)
	}
	return op, nil
}
