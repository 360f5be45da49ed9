//go:build linux && soak

package chaos

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// restartLine is what a node logs before it closes its parts after an adoption.
	restartLine = "the node starts again with the new rules"
	// restartPoll is how often the logs are read for it. A restart takes tens of milliseconds.
	restartPoll = time.Millisecond
)

// atRestart calls strike for each member as soon as it begins its nth restart.
func (w *world) atRestart(t *testing.T, nth int, strike func(node int)) {
	t.Helper()

	late := time.After(goOnWait)

	for struck := map[int]bool{}; len(struck) < len(w.nodes); {
		for n, node := range w.nodes {
			log, err := os.ReadFile(filepath.Join(w.home, "logs", node.Name+".log"))
			if err == nil && !struck[n] && strings.Count(string(log), restartLine) >= nth {
				struck[n] = true

				strike(n)
			}
		}

		select {
		case <-late:
			t.Fatalf("got restart %d only of the nodes %v, want it of all", nth, struck)
		case <-time.After(restartPoll):
		}
	}
}

// TestAdoptionsOutlastFaultsAtTheRestart lets four members adopt under traffic. At the first restart all are killed. At
// the second all lose their endpoints, and one its disk. Every payment is settled once, to the unit.
func TestAdoptionsOutlastFaultsAtTheRestart(t *testing.T) {
	const full = 3

	r := dice(t)
	w := launch(t, "--members=4", "--observers=0", "--window=2s", "--intents=0")
	s := &soak{w: w, r: r, counts: map[string]int{}, began: time.Now()}

	w.stop(t)

	aside := filepath.Join(t.TempDir(), "home")
	copyAll(t, w.nodeHome(full), aside)
	mount(t, w.nodeHome(full))
	copyAll(t, aside, w.nodeHome(full))
	s.proxyEndpoints(t)

	w.expectedError = storage.ErrDiskFull.Error()
	w.up(t, "--intents=0")

	s.payers = newPayers(t, w, r)
	s.payers.every = soakPayEvery / 4
	stop := s.payers.run(t, r)
	s.goesOn(t, w.all()...)

	pids := w.pids(t)
	w.approveAmendment(t, network.Amendment{MaxIntents: 2 * w.file.Params.MaxIntents})
	w.atRestart(t, 1, func(n int) { _ = syscall.Kill(pids[w.nodes[n].Name], syscall.SIGKILL) })
	w.inEpoch(t, 1, w.all()...)
	s.goesOn(t, w.all()...)

	s.adoptWithoutEndpoints(t, full)

	stop()

	for _, odd := range s.payers.odd {
		t.Error(odd)
	}

	s.conclude(t)
}

// adoptWithoutEndpoints cuts each member's endpoint at its second restart, and fills one member's disk. All must keep
// their processes, answer probes, and go on by themselves afterwards.
func (s *soak) adoptWithoutEndpoints(t *testing.T, full int) {
	t.Helper()

	w := s.w
	pids := w.pids(t)

	var free func()

	w.approveAmendment(t, network.Amendment{MaxItems: 2 * w.file.Params.MaxItems})
	w.atRestart(t, 2, func(n int) {
		if s.endpoints[n].Set(rpctest.Faults{Cut: 1}); n == full {
			free = fill(t, w.nodeHome(full), noRoom)
		}
	})

	for n := range w.nodes {
		eventually(t, backWait, func(ctx context.Context) string { return w.refusal(ctx, n, "/livez") })
	}

	for _, proxy := range s.endpoints {
		proxy.Set(rpctest.Faults{})
	}

	s.goesOn(t, 0, 1, 2)
	free()
	w.inEpoch(t, 2, w.all()...)
	s.goesOn(t, full)

	if got := w.pids(t); !maps.Equal(got, pids) {
		t.Errorf("got the processes %v, want still %v", got, pids)
	}

	for n, node := range w.nodes {
		var net wire.Network
		if w.fetch(t, n, "/api/network", &net); len(net.Amendments) != 2 {
			t.Errorf("%s: got %+v, want two amendments", node.Name, net.Amendments)
		}
	}
}
