package node

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/records"
)

// TestARestoredHomeFindsItsVotesInSkippedHeights has the member commit in the first height only, so
// the certificate of the state does not show its vote.
func TestARestoredHomeFindsItsVotesInSkippedHeights(t *testing.T) {
	home := func(c *cluster, i int) string { return filepath.Join(c.dir, fmt.Sprint(i)) }
	c, at, others, old := begins(t, home)
	for _, i := range []int{at, others[0], others[1]} { // three of four: the certificate needs each
		c.start(i)
	}
	a, b := &testWallet{Key: seedKey("wallet", 0)}, &testWallet{Key: seedKey("wallet", 1)}
	a.Public, b.Public = publicOf(a.Key), publicOf(b.Key)
	c.seen()
	c.moves(at, a, b)
	c.halt(at)
	c.start(others[2])
	c.moves(others[0], a, b)
	c.agreed(2)

	copyDir(t, old, home(c, at))
	c.vault.ShowTime(time.Now().Add(-time.Hour).Unix()) // so that it stays silent
	cfg := c.config(at, false)
	cfg.states = func(s *archive.StatesConfig) { s.Heights = 1 }
	if err := c.startConfig(at, cfg); err != nil {
		t.Fatal(err)
	}

	n := c.nodes[at]
	c.wait("it is at height 3", func() bool { return n.status.Status().RoundHeight == 3 })
	if origin, err := n.records.SnapshotHeight(); err != nil || origin != 2 {
		t.Fatalf("got the state of height %d, %v; want that of height 2", origin, err)
	}
	if got := n.status.Status().Voting; got != consensus.Silent {
		t.Errorf("after the jump: got %s, want %s", got, consensus.Silent)
	}
}

func TestAJumpKeepsOldHeightsAndDeletesAnUndoneOne(t *testing.T) {
	c, a, b := briskCommittee(t, 1)
	c.observer()
	c.agreed(1)
	c.vault.Refuse(true)
	id := c.take(1, c.pay(a, b, 1000))[0]
	c.wait("the observer has decided height 2", func() bool {
		e, ok := c.nodes[1].pool.Get(id)
		return ok && e.ReservedBy == 2
	})
	c.halt(1)

	c.halt(0)
	c.vault.Withdraw(c.file.Mints[0].Mint, 1, 1) // a new generation, so another header settles
	c.vault.Refuse(false)
	c.start(0)
	c.agreed(2)
	for range 10 {
		c.moves(0, a, b)
	}

	c.exits()
	c.nodes[0].pruner.SetLimits(retention.Limits{Heights: 8})
	c.wait("height 2 is deleted", func() bool { return c.nodes[0].pruner.Report().First > 2 })

	c.start(1)
	last, n := c.agreed(12).Height, c.nodes[1]
	if err := n.pruner.Apply(t.Context()); err != nil {
		t.Fatal(err)
	}
	if gaps, err := n.records.Gaps(); err != nil || len(gaps) != 1 || gaps[0] != (records.Gap{First: 2, Last: last}) {
		t.Errorf("got the gaps %v, %v; want heights 2 to %d", gaps, err, last)
	}
	if r, err := n.records.Round(1); err != nil || r == nil {
		t.Errorf("height 1: got %v, %v; want it kept", r, err)
	}
	if r, err := n.records.Round(2); err != nil || r != nil {
		t.Errorf("height 2: got %v, %v; want it deleted", r, err)
	}

	// A jump publishes its state before it clears the pool.
	c.wait("the payment of height 2 has left the pool", func() bool { return !n.pool.Known(id) })
}
