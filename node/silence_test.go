package node

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/wire"
)

// briskCommittee has settled one height, and its views are short.
func briskCommittee(t *testing.T, members int) (c *cluster, a, b *testWallet) {
	t.Helper()
	c = newClusterWith(t, members, func(f *network.File) { f.Params.ViewTimeout = 500 })
	for i := range members {
		c.start(i)
	}
	a, b = c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 1000)))
	c.agreed(1)
	return c, a, b
}

// restartWithoutMark restarts a member with an incomplete vote log.
func (c *cluster) restartWithoutMark(i int) {
	c.t.Helper()
	c.halt(i)
	if err := os.Remove(filepath.Join(c.dir, fmt.Sprint(i), records.MarkFile)); err != nil {
		c.t.Fatal(err)
	}
	c.startWith(i, false)
}

func (c *cluster) waitForNoQuorum(i int) {
	c.t.Helper()
	c.wait("health reports that there is no quorum, and the command", func() bool {
		h, err := c.nodes[i].backend.Health(c.t.Context())
		return err == nil && slices.ContainsFunc(h.Checks, func(k wire.Check) bool {
			return k.Status == wire.Unhealthy && strings.Contains(k.Detail, "leaves no quorum") &&
				strings.Contains(k.Detail, "no vote log shows") && strings.Contains(k.Remedy, "paradox resume")
		})
	})
}

func (c *cluster) settlesWithoutEvidence(a, b *testWallet) {
	c.t.Helper()
	c.settled(c.take(0, c.pay(a, b, 1000)))
	for i, n := range c.nodes {
		c.wait("it votes", func() bool { return n.status.Status().Voting == consensus.Voter })
		if list, err := n.records.Evidence(); err != nil || len(list) > 0 {
			c.t.Errorf("node %d: got evidence %+v, %v; want none", i, list, err)
		}
	}
}

func TestSilentMembersRejoinWhenNoQuorumIsLeft(t *testing.T) {
	for _, x := range []struct{ members, lost int }{{3, 1}, {4, 2}} {
		t.Run(fmt.Sprint(x.lost, "of", x.members), func(t *testing.T) {
			c, a, b := briskCommittee(t, x.members)
			for i := range x.lost {
				c.halt(x.members - 1 - i)
			}
			c.take(0, c.pay(a, b, 1000))
			c.wait("the others are stuck", func() bool { return c.nodes[0].status.Status().View > 0 })

			for i := range x.lost {
				c.restartWithoutMark(x.members - 1 - i)
			}
			c.settlesWithoutEvidence(a, b)
		})
	}
}

func TestACommitteeWithoutAnyLogWaitsForItsOperators(t *testing.T) {
	c, a, b := briskCommittee(t, 2)
	c.halt(1)
	c.restartWithoutMark(0)
	c.restartWithoutMark(1)
	for i := range 2 {
		c.waitForNoQuorum(i)
	}

	for i := range 2 {
		c.halt(i)
		if why, err := records.Resume(c.dataDir(i)); err != nil || !strings.Contains(why, "vote mark") {
			t.Fatalf("resuming: got the reason %q, %v; want the lost mark", why, err)
		}
		c.startWith(i, false)
	}
	c.settlesWithoutEvidence(a, b)
}

func TestANewGenerationEndsASilenceAcrossARestart(t *testing.T) {
	c, a, b := briskCommittee(t, 1)
	c.restartWithoutMark(0)
	c.waitForNoQuorum(0)
	c.halt(0)

	c.vault.Withdraw(c.file.Mints[0].Mint, 1, 1)
	c.startWith(0, false)
	c.settlesWithoutEvidence(a, b)
}

func TestAMemberOfASmallCommitteeMoves(t *testing.T) {
	for _, members := range []int{1, 3} {
		t.Run(fmt.Sprint(members), func(t *testing.T) {
			c, a, b := briskCommittee(t, members)
			old := &config.Config{Home: filepath.Join(c.dir, "0")}
			old.Admin.Listen = c.nodes[0].admin.Addr().String()
			c.writeKeys(0, old.KeyDir())

			var file bytes.Buffer
			if err := move.Out(t.Context(), old, c.file, move.Sealing{Passphrase: "words", Work: 4}, &file); err != nil {
				t.Fatal(err)
			}
			c.halt(0)

			cfg := c.config(0, false)
			cfg.Settings.Home = filepath.Join(t.TempDir(), "volume")
			_, _, err := new(move.Options).In(cfg.Settings, c.file, &file, func(string) (string, error) { return "words", nil })
			if err == nil {
				err = c.startConfig(0, cfg)
			}
			if err != nil {
				t.Fatal(err)
			}
			c.settlesWithoutEvidence(a, b)
		})
	}
}
