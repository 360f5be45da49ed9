package epochs

import (
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/ledger"
)

// pageEvents is how many events are read at once. The next settled event is usually among the first few.
const pageEvents = 32

// A Vault has the finalised events of the vault.
type Vault interface {
	Head() (cut ledger.Cut, slot uint64)
	// Events returns those with after < number <= to, or chain.ErrEarlierEvents.
	Events(after, to uint64) ([]ledger.Event, error)
}

// A joiningVault proves the changes before the start of its log sooner than it has those events. *watch.Watcher is one.
type joiningVault interface {
	EarlierChanges() (changes []ledger.Event, start uint64)
}

// Compare returns an error if the vault has not settled one of a snapshot's changes. It passes those that lie
// before the first event that the node has.
func (k *Keeper) Compare(list ledger.Epochs) error {
	for i := range list {
		h, err := ledger.ParseHeader(list[i].Body)
		if err == nil {
			err = checkSettled(k.Vault, h)
		}

		if err != nil && !errors.Is(err, chain.ErrEarlierEvents) {
			return fmt.Errorf("%w: change %d of the members: %w", ledger.ErrSnapshot, i+1, err)
		}
	}

	return nil
}

// checkSettled returns an error unless the vault shows a header settled. Its event is the first settled one
// after the header's cut.
func checkSettled(v Vault, h *ledger.Header) error {
	head, _ := v.Head()

	shown, err := firstSettled(v, h.Cut.Number, head.Number)
	if err != nil {
		return err
	}

	if shown == nil || shown.Digest != h.Digest() {
		return fmt.Errorf("the vault does not show its header of height %d settled", h.Height)
	}

	return nil
}

// firstOfEpoch returns the event that settled the change which began an epoch. Epochs only rise along the
// events, so it is found by bisection.
func firstOfEpoch(v Vault, epoch uint32) (*ledger.Event, error) {
	var found *ledger.Event

	head, _ := v.Head()
	after := uint64(0)

	if j, ok := v.(joiningVault); ok {
		earlier, start := j.EarlierChanges()
		if int(epoch) <= len(earlier) {
			return &earlier[epoch-1], nil
		}

		after = start
	}

	for to := head.Number; after < to; {
		middle := after + (to-after)/2

		e, err := firstSettled(v, middle, to)

		switch {
		case err != nil:
			return nil, err
		case e == nil:
			to = middle
		case e.Epoch < epoch:
			after = e.Number
		default:
			found = e
			to = middle
		}
	}

	if found == nil {
		return nil, errors.New("the vault has not been read that far")
	}

	return found, nil
}

// firstSettled returns the first settled event with after < number <= to, or nil.
func firstSettled(v Vault, after, to uint64) (*ledger.Event, error) {
	for ; after < to; after += pageEvents {
		page, err := v.Events(after, min(after+pageEvents, to))
		if err != nil {
			return nil, err
		}

		if i := slices.IndexFunc(page, func(e ledger.Event) bool { return e.Tag == ledger.EventSettled }); i >= 0 {
			return &page[i], nil
		}
	}

	return nil, nil
}
