package node

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// newWindowCluster starts four members of a network with a window.
func newWindowCluster(t *testing.T, window time.Duration) *cluster {
	t.Helper()
	c := newClusterWith(t, 4, func(f *network.File) {
		f.WithdrawDelay, f.DropTime = 36_000, 36_000
		f.Params.SetWindow(window, 4)
	})
	for i := range 4 {
		c.start(i)
	}
	return c
}

// confirmedAt waits until a node has confirmed or settled an intent, and returns its height.
func (c *cluster) confirmedAt(node int, id intent.ID) (height uint64) {
	c.t.Helper()
	c.wait("the intent is confirmed", func() bool {
		if u := c.nodes[node].status.Status().Union; u != nil && u.Has(id) {
			s, err := u.Confirmation(id).Verify(c.file)
			if err != nil {
				c.t.Fatalf("the confirmation: got %v, want no error", err)
			}
			height = s.Height
		} else if s, ok, _ := c.nodes[node].records.Outcome(id); ok {
			height = s.Height
		}
		return height != 0
	})
	return height
}

// settledIn fails the test unless intents settle in the heights in which they were confirmed.
func (c *cluster) settledIn(heights map[intent.ID]uint64) {
	c.t.Helper()
	for id, want := range heights {
		c.settled([]intent.ID{id})
		for i, n := range c.nodes {
			if n == nil {
				continue
			}
			if got, _, err := n.records.Outcome(id); err != nil || got.Height != want {
				c.t.Fatalf("node %d: %s settled in height %d, %v, want %d", i, id, got.Height, err, want)
			}
		}
	}
}

func TestAChainOfPaymentsIsConfirmedWithinOneWindow(t *testing.T) {
	c := newWindowCluster(t, 5*time.Minute)
	c.observer()
	wallets := []*testWallet{c.wallet(0, 1_000_000)}
	for n := 1; n <= 10; n++ {
		wallets = append(wallets, c.wallet(n, 0))
	}
	c.seen()

	for n := range 10 {
		id := c.take(n%5, c.pay(wallets[n], wallets[n+1], uint64(100_000-1000*n)))[0]
		if got := c.confirmedAt((n+1)%5, id); got != 1 {
			t.Fatalf("payment %d: got height %d, want 1", n, got)
		}
	}
	if got := c.nodes[0].status.Status().Height; got != 0 {
		t.Fatalf("got settled height %d, want none within the window", got)
	}

	c.observer() // it has missed every slice
	c.wait("a new observer has the slices", func() bool {
		u := c.nodes[5].status.Status().Union
		return u != nil && len(u.Intents()) == 10
	})
}

func TestConfirmationsOutliveRestartsAndADeadLeader(t *testing.T) {
	c := newWindowCluster(t, 6*time.Second)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	heights := map[intent.ID]uint64{}
	confirm := func(node int) {
		id := c.take(node, c.pay(a, b, 1000))[0]
		heights[id] = c.confirmedAt(node, id)
	}

	confirm(0)
	for i := range 4 {
		c.halt(i)
	}
	for i := range 4 {
		c.start(i)
	}
	confirm(1)

	dead := network.IndexOf(c.file.Members, c.nodes[1].status.Status().Leader)
	c.halt(dead)
	confirm((dead + 1) % 4)
	confirm((dead + 2) % 4)
	c.settledIn(heights)
	c.start(dead)
	c.settledIn(heights)
}

func TestMembersWithoutTheirLogsRejoinEachRoundOfAWindow(t *testing.T) {
	c := newClusterWith(t, 4, func(f *network.File) {
		f.Params.SetWindow(time.Second, 4)
		f.Params.ViewTimeout = 500
	})
	c.start(0)
	c.start(1)
	c.startWith(2, false)
	c.startWith(3, false)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 1000)))
}

func TestAnAuditorReExecutesANetworkWithAWindow(t *testing.T) {
	c := newWindowCluster(t, time.Second)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	for range 2 {
		ids := c.take(0, c.pay(a, b, 1000))
		c.confirmedAt(1, ids[0])
		c.settled(append(ids, c.take(1, c.pay(b, a, 10))...))
	}

	last := c.agreed(2)
	cert, err := c.nodes[1].records.Certificate(last.Height)
	if err != nil {
		t.Fatal(err)
	}
	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		t.Fatal(err)
	}

	c.newcomer()
	got, err := Audit(t.Context(), c.config(4, true), h.Batch, 0, func(uint64) {})
	if err != nil || got.StateDigest != last.StateDigest {
		t.Fatalf("got report %+v, %v, want state %s", got, err, last.StateDigest)
	}
}

func TestALeaderThatIsDownIsNotWaitedFor(t *testing.T) {
	c := newClusterWith(t, 4, func(f *network.File) {
		f.Params.SetWindow(time.Second, 4)
		f.Params.ViewTimeout, f.Params.ViewTimeoutMax = network.MaxMillis, network.MaxMillis // no timeout can help
	})
	for i := range 4 {
		c.start(i)
	}
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 1000)))

	c.wait("the next height has begun", func() bool { return c.nodes[0].status.Status().RoundHeight == 2 })
	down := network.IndexOf(c.file.Members, c.nodes[0].status.Status().Leader)
	c.halt(down)
	id := c.take((down+1)%4, c.pay(a, b, 1000))[0]
	c.settledIn(map[intent.ID]uint64{id: c.confirmedAt((down+2)%4, id)})
}
