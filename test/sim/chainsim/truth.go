package chainsim

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

// CheckWatcher compares all that a watcher of some endpoints publishes with the chain, but of its events only those
// after a number. It returns the newest event that the watcher has.
func (c *Cluster) CheckWatcher(w *watch.Watcher, of []*Endpoint, after uint64) (uint64, error) {
	head, _ := w.Head()
	if final, _ := c.Final(); head.Number > final.Number {
		return 0, fmt.Errorf("it has event %d, and the newest final one is %d", head.Number, final.Number)
	}

	err := cmp.Or(c.checkEvents(w, after), c.checkAccount(w))

	// Two false clocks bear each other out without colluding.
	if countHad(of, Fault.postdates) < chain.AgreeingSources {
		err = cmp.Or(err, c.checkMoment(w))
	}

	return head.Number, err
}

// checkEvents checks the events after a number, with their hashes and the index of heights.
func (c *Cluster) checkEvents(w *watch.Watcher, after uint64) error {
	head, _ := w.Head()
	at, _ := w.Cut(after)

	events, err := w.Events(after, head.Number)
	if err != nil {
		return fmt.Errorf("its log cannot be read: %w", err)
	}

	for i, got := range events {
		want := c.Events[after+uint64(i)]
		if got.Number != want.Number || !bytes.Equal(got.Encode(), want.Encode()) {
			return fmt.Errorf("its event %d is %+v, and the chain's is %+v", want.Number, got, want)
		}

		at = at.After(&want)
		if cut, _ := w.Cut(want.Number); cut != at {
			return fmt.Errorf("it has another hash after event %d than the chain", want.Number)
		}

		if e, _ := w.Settled(want.Height); want.Tag == ledger.EventSettled && e.Number != want.Number {
			return fmt.Errorf("it has height %d settled by event %d, and the chain by %d", want.Height, e.Number, want.Number)
		}
	}

	if at != head {
		return fmt.Errorf("its head at event %d is not the end of its log", head.Number)
	}

	return nil
}

// checkAccount checks that the vault has been as the watcher shows it, at an event that the watcher has.
func (c *Cluster) checkAccount(w *watch.Watcher) error {
	v := w.Vault()
	if v == nil {
		return nil
	}

	head, _ := w.Head()
	account := v.Encode()

	for _, b := range slices.Backward(c.blocks[:c.final+1]) {
		if b.cut.Number <= head.Number && bytes.Equal(b.vault, account) {
			return nil
		}
	}

	return fmt.Errorf("it shows a vault that no final block up to event %d has: %+v", head.Number, v)
}

// checkMoment checks that the watcher's slot and time are final, and that no event up to them is missing.
func (c *Cluster) checkMoment(w *watch.Watcher) error {
	head, slot := w.Head()
	limit := c.blocks[c.final].Clock

	for _, b := range slices.Backward(c.blocks[:c.final+1]) {
		if b.cut.Number <= head.Number {
			break
		}

		limit.Slot = b.Slot - 1
		limit.Time = b.Time // Several slots share a second.
	}

	if slot > limit.Slot || w.Time() > limit.Time {
		return fmt.Errorf("it knows of no event after %d until slot %d and time %d, which holds only until %d and %d",
			head.Number, slot, w.Time(), limit.Slot, limit.Time)
	}

	return nil
}
