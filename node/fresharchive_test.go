package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

// eventsCheck returns a node's check "events", or the zero value.
func (w *onChain) eventsCheck(n *running) wire.Check {
	health, err := n.backend.Health(w.t.Context())
	w.must(err)

	if i := slices.IndexFunc(health.Checks, func(c wire.Check) bool { return c.Name == "events" }); i >= 0 {
		return health.Checks[i]
	}

	return wire.Check{}
}

// The only node with all events goes before the new one has fetched them. The test then follows the remedy.
func TestAFreshArchiveBringsBackEventsThatNoNodeHas(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.start(0)
	w.seenChain()

	for range fewHeights + 1 {
		w.moves(0, w.people[0], w.people[1])
	}

	rationFirstEvent(w.nodes[0], func() bool { return false })
	w.late()

	n := w.nodes[1]
	w.wait("the new node is in step", func() bool { return n.status.Status().Synced && w.eventsCheck(n).Name != "" })
	w.halt(0)

	got := w.eventsCheck(n)
	for _, want := range []string{"Close no other node yet", "history.archive = true"} {
		if got.Status != wire.Degraded || !strings.Contains(got.Remedy, want) {
			t.Errorf("got %+v, want it degraded, with %q in the remedy", got, want)
		}
	}

	w.newcomer()

	cfg := w.config(2, true)
	cfg.Settings.History.Archive = true
	w.must(w.startConfig(2, cfg))
	w.wait("the check has gone", func() bool { return w.eventsCheck(n).Name == "" })

	if events, err := n.watcher.Events(0, 1); err != nil || len(events) != 1 {
		t.Errorf("got %v and %v, want the vault's first event", events, err)
	}
}
