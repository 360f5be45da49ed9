package node

import (
	"encoding/json"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/gossip"
)

// slander pairs a vote with its copy that has the unsigned field lock. It needs no key.
func slander(vote agreement.Vote) agreement.Evidence {
	copied := vote
	copied.Locked = true
	return agreement.NewEvidence(&vote, &copied)
}

// prepareOf returns a member's prepare for a header that does not exist, in a view that no test reaches.
func (c *cluster) prepareOf(member int, height uint64, header byte) agreement.Vote {
	return c.vote(c.keys[member].Member, agreement.Vote{
		Kind: agreement.Prepare, Instance: ledger.Instance{Height: height}, View: 9, Digest: intent.Hash{header},
	}).Vote
}

// contradiction returns true evidence against a member.
func (c *cluster) contradiction(member int, height uint64) agreement.Evidence {
	return agreement.NewEvidence(new(c.prepareOf(member, height, 1)), new(c.prepareOf(member, height, 2)))
}

// evidenceAt returns the evidence that a node has stored.
func (c *cluster) evidenceAt(i int) []*agreement.Evidence {
	c.t.Helper()
	list, err := c.nodes[i].records.Evidence()
	if err != nil {
		c.t.Fatalf("the evidence of node %d: got %v, want no error", i, err)
	}
	return list
}

// A peer without a key gossips what it has read in a receipt of the public API.
func TestAReceiptStopsNoMember(t *testing.T) {
	c, a, b := started(t, 4, 0)
	ids := c.take(0, c.pay(a, b, 1000))
	c.settled(ids)

	status, err := c.dial(0).Intent(t.Context(), ids[0])
	if err != nil {
		t.Fatal(err)
	}

	var receipt ledger.Receipt
	if err := json.Unmarshal(status.Accepted.Proof, &receipt); err != nil {
		t.Fatal(err)
	}

	h, err := receipt.Verify(c.file)
	if err != nil {
		t.Fatal(err)
	}

	topic := c.join(c.stranger(), gossip.TopicRound)
	for _, s := range receipt.Certificate.Signatures {
		forged := slander(agreement.Vote{
			Kind: agreement.Commit, Instance: h.Instance, View: receipt.Certificate.View, Digest: h.Digest(),
			From: s.Member, Sig: s.Sig,
		})
		c.publish(topic, forged.Encode())
	}

	// True evidence follows on the same way, so its arrival shows that the forged has been judged.
	last := c.contradiction(3, h.Height+1)
	c.publish(topic, last.Encode())
	c.wait("the true evidence has stopped its member", func() bool { return c.nodes[3].status.Status().Halted != "" })

	c.moves(0, a, b)

	for i := range 3 {
		got := c.evidenceAt(i)
		if why := c.nodes[i].status.Status().Halted; len(got) > 1 || why != "" {
			t.Errorf("node %d: got %d pieces of evidence and the halt %q, want only the true one and none", i, len(got), why)
		}
	}
}

// The homes are in the state in which an earlier release leaves them.
func TestAStartEndsOnlyAHaltByForgedEvidence(t *testing.T) {
	const byEvidence = "this node's key has contradicted itself (prepare at height 1 view 9): " +
		"another process has the key, or had it"
	const byTwin = "another process votes with this node's key, or its home is an older copy"

	var voteLog consensus.VoteLog

	c := newCluster(t, 4)
	c.engine = func(cfg *consensus.Config) { voteLog = cfg.VoteLog }
	dressed := c.contradiction(3, 1)
	dressed.A.Locked = true
	homes := []struct {
		what       string
		evidence   []agreement.Evidence
		halt, want string
		kept       int
	}{
		{"forged evidence", []agreement.Evidence{slander(c.prepareOf(0, 1, 1)), slander(c.prepareOf(1, 1, 1))},
			byEvidence, "", 0},
		{"forged and true evidence", []agreement.Evidence{slander(c.prepareOf(1, 1, 1)), c.contradiction(1, 2)},
			byEvidence, byEvidence, 1},
		{"forged evidence after another halt", []agreement.Evidence{slander(c.prepareOf(2, 1, 1))}, byTwin, byTwin, 0},
		{"true evidence with an unsigned field", []agreement.Evidence{dressed}, byEvidence, byEvidence, 1},
	}

	for i, home := range homes {
		c.start(i)

		for _, ev := range home.evidence {
			if _, err := c.nodes[i].records.AddEvidence(&ev); err != nil {
				t.Fatal(err)
			}
		}
		if err := voteLog.Halt(home.halt); err != nil {
			t.Fatal(err)
		}

		for range 2 { // The second start shows that the first has stored its result.
			c.halt(i)
			c.start(i)

			kept := len(c.evidenceAt(i))
			if got := voteLog.Halted(); got != home.want || kept != home.kept {
				t.Errorf("%s: got the halt %q and %d pieces, want %q and %d", home.what, got, kept, home.want, home.kept)
			}
		}
	}

	c.seen()
	c.wait("the slandered member votes", func() bool { return c.nodes[0].status.Status().Voting == consensus.Voter })
}

// Evidence is public, so anyone can show it again to a home that does not have it.
func TestEvidenceOfAPastHeightStopsNoMember(t *testing.T) {
	c, a, b := started(t, 1, 0)
	c.moves(0, a, b)
	c.halt(0)
	c.start(0)

	c.wantUnmovedByEvidence(0, 1)
	c.moves(0, a, b)
}

// A member that rejoins can contradict a lost commit, which any peer may have kept.
func TestEvidenceOfLostVotesStopsNoMember(t *testing.T) {
	c, a, b := started(t, 4, 0)
	c.restartWithoutMark(0)

	c.wantUnmovedByEvidence(0, 1)
	c.moves(0, a, b)
}

// wantUnmovedByEvidence gives a member true evidence against itself, and fails the test if it halts.
func (c *cluster) wantUnmovedByEvidence(member int, height uint64) {
	c.t.Helper()
	c.seen()
	c.nodes[member].inbox <- consensus.Arrival{Evidence: new(c.contradiction(member, height))}
	c.wait("the evidence is stored", func() bool { return len(c.evidenceAt(member)) == 1 })

	if err := c.nodes[member].engine.Ping(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
	if why := c.nodes[member].status.Status().Halted; why != "" {
		c.t.Fatalf("got the halt %q, want none", why)
	}
}
