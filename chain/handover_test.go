package chain_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/watch"
)

// A watcher without peers reads from one endpoint for several turns. Its other endpoint has only the newest part.
func TestAPrunedEndpointDiscardsNoReplay(t *testing.T) {
	const events = 100

	for name, c := range map[string]struct {
		kept                       uint64
		begun, restarts, preferred bool
	}{
		"an empty log":               {kept: 5},
		"a log with events":          {kept: 5, begun: true},
		"it has several pages":       {kept: 10, begun: true},
		"it is first at the restart": {kept: 5, restarts: true, preferred: true},
	} {
		t.Run(name, virtual(func(t *testing.T) {
			w := newWorld(t, 4, 1)
			store := &memStore{}

			if c.begun {
				x := w.watcher(store)
				stop := w.run(x.Run)
				w.seen(x, 3)
				stop()
			}

			var pruned uint64

			for n := range uint64(events) {
				if w.more(n + 1); n == events-c.kept {
					pruned = w.net.Slot()
				}
			}

			whole := w.proxy(rpctest.Faults{})
			ps := []*rpctest.Proxy{whole, w.proxy(rpctest.Faults{Pruned: pruned})}

			if c.preferred {
				slices.Reverse(ps)
			}

			cfg := watch.Config{
				Store: store, Sources: w.pooled(ps...), RetryPause: 200 * time.Millisecond,
				ReadRate: 50, ReadBurst: 4, ReplayPage: 4,
			}
			x := w.watcherWith(cfg)
			stop := w.run(x.Run)

			if c.restarts {
				w.poll("most is read", func() bool { return whole.Calls(readTransactions) > events*2/3 })
				stop()

				x = w.watcherWith(cfg)
				w.run(x.Run)
			}

			w.seen(x, events+3)

			if got := whole.Calls(readTransactions); got > events*13/10 {
				t.Errorf("got %d reads, want about %d", got, events)
			}
		}))
	}
}

func TestAStoredReplayGoesOnWhereAllHistoriesBegin(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		store := &memStore{}
		x := w.watcher(store)
		stop := w.run(x.Run)
		w.seen(x, 3)
		stop()

		w.more(1)
		w.pass(1)
		p := w.proxy(rpctest.Faults{Pruned: w.net.Slot()})
		w.more(2)
		w.pass(60)

		stop = w.run(w.watcherWith(watch.Config{Store: store, RPC: &deserting{Client: w.rpc}, ReplayPage: 1}).Run)
		w.poll("the replay is stored", func() bool { return len(keysOf(t, store, "w/p")) > 0 })
		stop()

		x = w.watcherWith(watch.Config{Store: store, Sources: w.sources(p, p), RetryPause: 100 * time.Millisecond})
		w.run(x.Run)
		w.polled(p, 200)

		if got := headOf(x).Number; got != 5 {
			t.Errorf("got event %d and the error %v, want event 5", got, x.Err())
		}
	})(t)
}

// The first endpoint does not list the newest transactions, and the second has only the very newest.
func TestAPrunedEndpointDiscardsNoReplayThatEndsEarly(t *testing.T) {
	virtual(func(t *testing.T) {
		const events = 30

		w := newWorld(t, 4, 1)
		for n := range uint64(events) {
			w.more(n + 1)
		}

		w.pass(60)

		newest, err := w.rpc.GetSignaturesForAddress(t.Context(), w.addr.Vault)
		must(t, err)

		lagging := &hiding{Client: w.rpc}
		for _, s := range newest[:4] {
			lagging.hidden = append(lagging.hidden, s.Signature)
		}

		whole := w.proxy(rpctest.Faults{})
		sources := w.sources(whole, w.proxy(rpctest.Faults{Pruned: newest[0].Slot}), whole)
		sources[0].RPC = lagging

		x := w.watcherWith(watch.Config{Store: &memStore{}, Sources: sources, ReplayPage: 4})
		w.run(x.Run)
		w.seen(x, events+3)

		want := len(lagging.hidden)
		if got := whole.Calls(readTransactions); got != want {
			t.Errorf("got %d reads of the third endpoint, want %d", got, want)
		}
	})(t)
}
