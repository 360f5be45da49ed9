package node

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// exits lets the longest exit pass on the vault, so that no settled height is within it.
func (c *cluster) exits() {
	c.vault.Pass((c.file.WithdrawDelay + c.file.DropTime) * consensustest.SlotsPerSecond)
}

// TestOldHeightsAreDeleted: a node keeps the heights that its operator grants, answers with where the others are, and goes on.
func TestOldHeightsAreDeleted(t *testing.T) {
	const heights = 40
	c := newCluster(t, 1)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	h := c.past(heights, a, b)
	h.archive(0, true, h.honest)
	c.exits()
	cfg := c.config(0, true)
	cfg.Settings.History.Heights = 20
	if err := c.startConfig(0, cfg); err != nil {
		t.Fatal(err)
	}

	c.agreed(heights)
	n := c.nodes[0]
	keeps := func(from uint64) {
		t.Helper()
		n.pruner.SetLimits(n.pruner.Report().Limits) // now, and not with the next check
		c.wait("old heights are deleted", func() bool { return n.pruner.Report().First == from })
		for height := uint64(1); height <= heights; height++ {
			c.wantKept(n, height, height >= from)
		}
	}

	keeps(heights - 20 + 1)
	ask := func(body, origin string, want int) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+n.admin.Addr().String()+"/history", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		if origin != "" {
			r.Header.Set("Origin", origin)
		}

		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		if err := answer.Body.Close(); err != nil || answer.StatusCode != want {
			t.Errorf("asked for %s from %q: got status %d, %v; want %d", body, origin, answer.StatusCode, err, want)
		}
	}
	ask(`{"heights": 9}`, "https://evil.example", http.StatusForbidden)
	ask(`{"hights": 9}`, "", http.StatusBadRequest)
	ask(`{"heights": 10}`, "", http.StatusOK)
	http.DefaultClient.CloseIdleConnections()

	keeps(heights - 10 + 1)
	if err := n.backend.SetHistory(wire.HistoryLimits{}); !errors.Is(err, wire.ErrBadValue) {
		t.Errorf("no bounds at all: got %v, want %v", err, wire.ErrBadValue)
	}

	statement, err := n.backend.Statement(t.Context(), heights-10+1, b.Public, wire.Page{Limit: 1})
	if err != nil || statement.Balances[0].Opening != 10*(heights-10) {
		t.Errorf("the statement of the first height that is kept: got %+v, %v; want it to open with %d", statement, err, 10*(heights-10))
	}

	c.voteAgain()
	c.settled(c.take(0, c.pay(a, b, 10)))
	c.halt(0)
	if err := c.startConfig(0, cfg); err != nil {
		t.Fatal(err)
	}
	c.settled(c.take(0, c.pay(a, b, 10)))
}

// wantKept checks that a node has all of a height, or only its certificate.
func (c *cluster) wantKept(n *running, height uint64, kept bool) {
	c.t.Helper()
	cert, err := n.records.Certificate(height)
	if err != nil || cert == nil {
		c.t.Fatalf("the certificate of height %d: got %v, %v; want it kept", height, cert, err)
	}
	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		c.t.Fatal(err)
	}

	_, err = n.backend.Round(c.t.Context(), height)
	if kept && err != nil || !kept && !pruned(err) {
		c.t.Errorf("round %d: got %v, want it kept: %v", height, err, kept)
	}
	_, err = n.blocks.Get(c.t.Context(), h.Batch)
	if kept && err != nil || !kept && !errors.Is(err, storage.ErrNotFound) {
		c.t.Errorf("the batch of height %d: got %v, want it kept: %v", height, err, kept)
	}
}

// TestANewNodeAmongPrunedOnes: no peer has the first heights any more. The newcomer takes a newer state over the network, and a node that was
// off for too long does too; both go on with the others.
func TestANewNodeAmongPrunedOnes(t *testing.T) {
	const heights = 40
	c := newCluster(t, 1)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	h := c.past(heights, a, b)
	host := h.archive(0, true, h.honest)
	c.observer() // it has all heights until it is halted
	c.exits()
	cfg := c.config(0, true)
	cfg.Settings.History.Heights = 10
	if err := c.startConfig(0, cfg); err != nil {
		t.Fatal(err)
	}

	c.agreed(heights)
	missed := c.take(1, c.pay(a, b, 10))
	c.wait("the member has the payment too", func() bool { return c.nodes[0].pool.Known(missed[0]) })
	c.halt(1)
	c.voteAgain()
	c.settled(missed)
	for range 11 {
		c.settled(c.take(0, c.pay(a, b, 10)))
	}

	c.exits()
	n := c.nodes[0]
	n.pruner.SetLimits(retention.Limits{Heights: 10})
	c.wait("old heights are deleted", func() bool { return n.pruner.Report().First > heights+1 })
	if err := host.Close(); err != nil {
		t.Fatal(err)
	}
	c.peers = nil

	c.start(1)
	c.observer()
	c.take(0, c.pay(a, b, 10)) // a state that is taken after its settlement does not hold its outcome
	last := c.agreed(heights + 13)
	entry, ok, err := last.State.Account(b.Public, c.file.Mints[0].Mint)
	if want := uint64(heights+13) * 10; err != nil || !ok || entry.Balance != want {
		t.Errorf("b has %+v, %v, %v; want %d", entry, ok, err, want)
	}

	for _, i := range []int{1, 2} {
		if first, err := c.nodes[i].records.FirstComplete(); err != nil || first <= heights {
			t.Errorf("node %d keeps heights from %d on, %v; want it to have begun from a newer state", i, first, err)
		}
	}

	// A jump publishes its state before it clears the pool.
	c.wait("the skipped payment has left the pool", func() bool { return !c.nodes[1].pool.Known(missed[0]) })

	if status, err := c.nodes[1].backend.Intent(t.Context(), missed[0]); !errors.Is(err, wire.ErrNotFound) {
		t.Errorf("a payment that was settled in a skipped height: got %+v, %v; want %v, and no outcome", status, err,
			wire.ErrNotFound)
	}
	c.halt(2)
	c.start(2) // from its own disk
	c.settled(c.take(0, c.pay(a, b, 10)))
}
