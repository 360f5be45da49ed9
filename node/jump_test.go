package node

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/archive"
	"github.com/phantom-paradox/paradox/node/consensus"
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
