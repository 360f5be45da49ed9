package node

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// A node that stopped voting for a reason that a person must judge is silent after a restart too, reports the reason and the remedy, and
// votes again when its operator says so.
func TestAHaltOutlastsARestart(t *testing.T) {
	c, a, b := started(t, 4, 0)
	c.moves(0, a, b)
	c.accuse(3, 3)
	silent := func() bool {
		s := c.nodes[3].status.Status()
		return s.Voting == consensus.Silent && s.Halted != ""
	}

	c.wait("it is silent", silent)
	c.halt(3)
	c.start(3)
	c.wait("it is silent after the restart", silent)
	c.wait("health names the remedy", func() bool {
		h, err := c.nodes[3].backend.Health(t.Context())
		if err != nil {
			return false
		}

		for _, k := range h.Checks {
			if k.Name == "voting" && k.Status == wire.Unhealthy && strings.Contains(k.Detail, "has contradicted itself") &&
				strings.Contains(k.Remedy, "paradox resume") {
				return true
			}
		}
		return false
	})

	c.moves(0, a, b) // three are a quorum, and it follows
	dir := c.nodes[3].cfg.Settings.DataDir()
	c.halt(3)
	for _, want := range []string{"has contradicted itself", ""} {
		if why, err := records.Resume(dir); err != nil || !strings.Contains(why, want) || (why == "") != (want == "") {
			t.Fatalf("got the reason %q, %v; want %q", why, err, want)
		}
	}
	c.start(3)
	c.wait("it votes", func() bool { s := c.nodes[3].status.Status(); return s.Voting == consensus.Voter })
	c.halt(2) // now its vote is needed
	c.moves(0, a, b)
}

// Two processes with one key hear of each other from any peer that meets both, before any vote tells them apart, and report the remedy.
func TestTwinsSayThatTheyAreTwo(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}

	c.keys, c.nodes = append(c.keys, c.keys[3]), append(c.nodes, nil)
	c.start(4)
	for _, i := range []int{3, 4} {
		c.wait("a twin says that there are two", func() bool {
			h, err := c.nodes[i].backend.Health(t.Context())
			if err != nil {
				return false
			}

			for _, k := range h.Checks {
				if k.Name == "evidence" && k.Status == wire.Unhealthy && strings.Contains(k.Remedy, "Stop one of the two") {
					return true
				}
			}
			return false
		})
	}
}

// accuse hands a node evidence that a member has contradicted itself at height 1.
func (c *cluster) accuse(i, member int) {
	c.t.Helper()
	vote := func(n byte) *agreement.Vote {
		return &c.vote(c.keys[member].Member, agreement.Vote{Kind: agreement.Prepare, Instance: ledger.Instance{Height: 1}, View: 9, Digest: intent.Hash{n}}).Vote
	}
	ev := agreement.NewEvidence(vote(1), vote(2))
	c.nodes[i].inbox <- consensus.Arrival{Evidence: &ev}
}
