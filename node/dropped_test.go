package node

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/history/blocks"
)

// undecided is a committee of one, which has decided height 1, and the vault does not settle it.
func undecided(t *testing.T) (c *cluster, v *consensustest.View, a, b *testWallet, id intent.ID, digest intent.Hash) {
	t.Helper()
	c = newCluster(t, 1)
	c.start(0)
	a, b = c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.vault.Refuse(true)
	id = c.take(0, c.pay(a, b, 1000))[0]

	c.wait("height 1 is decided", func() bool { return c.nodes[0].status.Status().Provisional })
	rec, err := c.nodes[0].records.Round(1)
	if err != nil || rec == nil {
		t.Fatalf("the record of height 1: got %+v, %v, want one", rec, err)
	}
	if digest, err = rec.Certificate.Digest(); err != nil {
		t.Fatal(err)
	}
	return c, c.nodes[0].vault.(*consensustest.View), a, b, id, digest
}

// TestADecisionUndoneUnseen: the node sees at once that its decision was undone and that another header of the height was
// settled. It files that one, and what only its own had taken waits again and is settled.
func TestADecisionUndoneUnseen(t *testing.T) {
	c, v, a, b, id, digest := undecided(t)
	n := c.nodes[0]
	old, err := n.records.Round(1)
	if err != nil {
		t.Fatal(err)
	}
	undone, err := ledger.ParseHeader(old.Certificate.Body)
	if err != nil {
		t.Fatal(err)
	}

	v.Freeze(true)
	c.vault.Drop(1, digest)
	c.vault.Resume()
	h := c.past(1, a, b) // of generation 1, with another payment
	h.archive(0, true, h.honest)
	v.Freeze(false)

	c.voteAgain()
	n = c.nodes[0]
	c.settled([]intent.ID{id})
	c.agreed(2)
	got, err := n.records.Round(1)
	if err != nil {
		t.Fatal(err)
	}

	if !slices.Equal(got.Certificate.Body, h.certs[0].Body) || got.Outcome.Accepted[0] == id {
		t.Fatal("height 1 is filed with the header that was undone")
	}
	cert, err := n.records.Certificate(1)
	if err != nil || !slices.Equal(cert.Body, h.certs[0].Body) {
		t.Fatalf("the certificate of height 1 for peers: got %+v, %v, want that of the header that the vault shows", cert, err)
	}
	if s, _, _ := n.records.Outcome(id); s.Height != 2 {
		t.Fatalf("the intent: got height %d, want 2", s.Height)
	}
	owners, err := n.ipfs.Pinned(mustCID(t, undone.Batch))
	if err != nil || len(owners) > 0 {
		t.Fatalf("the undone batch: got pins of %s, %v, want none", owners, err)
	}
}

// TestNoVoteOnAVaultThatCannotBeFollowed: while the view of the vault is not to be trusted, nothing is proposed or prepared.
func TestNoVoteOnAVaultThatCannotBeFollowed(t *testing.T) {
	c := newCluster(t, 2)
	c.start(0)
	c.start(1)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	v := c.nodes[1].vault.(*consensustest.View)
	v.SetErr(errors.New("a mismatch"))
	id := c.take(0, c.pay(a, b, 10))
	c.wait("member 0 has begun", func() bool { return c.nodes[0].status.Status().Phase != agreement.PhaseWaiting })
	c.wait("each has led a view", func() bool { return c.nodes[0].status.Status().View > 1 })
	votes, err := c.nodes[1].store.Bucket("votes")
	if err != nil {
		t.Fatal(err)
	}

	err = votes.Iterate([]byte("v"), func(_, data []byte) bool {
		var rec struct {
			Message []byte `cbor:"message"`
		}
		if err := cbor.Unmarshal(data, &rec); err != nil {
			t.Fatal(err)
		}
		if m, err := agreement.DecodeMessage(rec.Message); err != nil || m.Kind != agreement.RoundChange {
			t.Errorf("got %+v, %v, want a round change", m, err)
		}
		return true
	})

	if err != nil {
		t.Fatal(err)
	}
	v.SetErr(nil)
	c.settled(id)
}

// TestFundsThatComeLater: a payment that waited for its funds is settled as soon as their deposit is old enough to be
// proposed, without anything else happening.
func TestFundsThatComeLater(t *testing.T) {
	c := newCluster(t, 1)
	c.file.Params.CutMargin = 150 // slots of 10 ms, far more than it takes to look at the pool again
	c.net, c.vault = c.file.Intents(), consensustest.New(c.file)
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	vault := c.vault
	wg.Go(func() { vault.Run(ctx) })
	t.Cleanup(func() { cancel(); wg.Wait() })
	c.start(0)
	mint := c.file.Mints[0].Mint

	a, b := &testWallet{Key: seedKey("wallet", 0)}, c.wallet(1, 0)
	a.Public = publicOf(a.Key)
	entry := c.vault.Open(mint, a.Public)
	c.seen()
	ids := c.take(0, c.pay(a, b, 10))
	c.wait("the payment waits for funds", func() bool {
		e, ok := c.nodes[0].pool.Get(ids[0])
		return ok && e.Code == intent.Uncovered
	})
	c.vault.Deposit(mint, entry, 1000)
	c.settled(ids)
}

func mustCID(t *testing.T, c ledger.CID) cid.Cid {
	t.Helper()
	id, err := blocks.ToCID(c)
	if err != nil {
		t.Fatal(err)
	}
	return id
}
