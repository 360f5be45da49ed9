package chain_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

// noStates are peers that have no state that holds.
type noStates struct{ asked atomic.Int64 }

func (n *noStates) Settled(context.Context, uint64, uint64, func(*ledger.State) error) (bool, error) {
	n.asked.Add(1)
	return true, errors.New("no peer has one")
}

// noEvents are peers without events.
type noEvents struct{}

func (noEvents) Events(context.Context, uint64, uint64, func([]ledger.Event) error) error {
	return errors.New("no peer has them")
}

// TestWithoutAStateAllEventsAreRead: a new node whose peers are of no help waits a while for a state, and then reads the vault from the first event.
func TestWithoutAStateAllEventsAreRead(t *testing.T) { virtual(withoutAStateAllEventsAreRead)(t) }

func withoutAStateAllEventsAreRead(t *testing.T) {
	w := newWorld(t, 1, 2)
	none := &noStates{}
	x := w.watcherWith(watch.Config{Sources: []chain.Source{{Name: "a", RPC: w.rpc}}, States: none, History: noEvents{}, Store: &memStore{}, StateWait: 50 * time.Millisecond})
	w.run(x.Run)
	v, err := w.vaultNow()
	must(t, err)

	w.until(x, "it has all events", func() bool { head, _ := x.Head(); return head.Number >= v.EventNumber })
	if events, err := x.Events(0, v.EventNumber); err != nil || uint64(len(events)) != v.EventNumber || x.LogStart() != 0 || none.asked.Load() == 0 {
		t.Errorf("got %d events, %v, from event %d on, after asking for a state %d times, want %d from the first on, after asking", len(events), err, x.LogStart(), none.asked.Load(), v.EventNumber)
	}
}
