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
