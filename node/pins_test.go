package node

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/storage"
)

// A bundle may come again between the step that empties it and the step that lets it go; then it must stay pinned.
func TestABundleThatComesAgainStaysPinned(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.vault.Refuse(true)
	c.take(0, c.pay(a, b, 1))
	c.wait("a height is decided, and waits", func() bool { return c.nodes[0].status.Status().Provisional })
	n, s := c.nodes[0], c.pay(a, b, 2)
	id, err := s.ID(c.net)
	if err != nil {
		t.Fatal(err)
	}

	data := intent.EncodeList([]*intent.Signed{s})
	fill := func(cid ledger.CID) error {
		ref := &mempool.Ref{Bundle: cid, Received: n.admitter.Clock().UnixMilli()}
		return n.pool.Add(t.Context(), []mempool.Candidate{{ID: id, Signed: s, Wire: s.Encode(), Ref: ref}}, ref.Received)[0]
	}
	pinned := func() bool {
		for _, p := range pooledPins(t, n) {
			if p == ledger.BlockCID(data) {
				return true
			}
		}
		return false
	}

	if _, kept, err := n.pins.Pin(context.Background(), data, fill); err != nil || !kept || !pinned() {
		t.Fatalf("got kept %v, pinned %v, %v, want both", kept, pinned(), err)
	}
	_, empty := n.pool.Forget([]intent.ID{id}) // the first step
	if len(empty) != 1 {
		t.Fatalf("got %d bundles of nothing, want 1", len(empty))
	}
	if _, _, err := n.pins.Pin(context.Background(), data, fill); err != nil {
		t.Fatal(err)
	}

	if err := n.pins.Release(empty...); err != nil || !pinned() { // the second, which must look once more
		t.Fatalf("a bundle that is pooled again was let go, %v", err)
	}
	n.pool.Forget([]intent.ID{id})
	if err := n.pins.Release(empty...); err != nil || pinned() {
		t.Fatalf("a bundle of nothing stays pinned, %v", err)
	}
	refused := errors.New("refused")
	if _, kept, err := n.pins.Pin(context.Background(), data, func(ledger.CID) error { return refused }); kept || !errors.Is(err, refused) || pinned() {
		t.Errorf("what was not pooled: got kept %v, pinned %v, %v, want false, false, %v", kept, pinned(), err, refused)
	}
}

// The pool's records of gossiped intents name their bundle instead of repeating its bytes.
func TestGossipedIntentsSurviveARestartWithoutPeers(t *testing.T) {
	const size = 300
	c := waitingCluster(t, 2, network.MaxIntents)
	list := c.traffic(size, 3)
	c.take(0, list[:size/2]...)
	c.take(0, list[size/2:]...)
	c.pooled(size)

	left, err := c.nodes[1].blocks.PutUnannounced(t.Context(), admission.PinOwner, []byte("its intents were not pooled before a crash"))
	if err != nil {
		t.Fatal(err)
	}
	bundles := pooledPins(t, c.nodes[1])
	bundles = slices.DeleteFunc(bundles, func(b ledger.CID) bool { return b == left })
	if err := c.nodes[1].blocks.Unpin(admission.PinOwner, bundles[0]); err != nil { // as an older release does
		t.Fatal(err)
	}

	c.halt(0)
	c.halt(1)
	c.start(1)
	if got := pooledPins(t, c.nodes[1]); !slices.Equal(got, bundles) {
		t.Errorf("got the pins %v, want %v", got, bundles)
	}

	for i, s := range list {
		if _, ok := c.nodes[1].pool.ByWire(s.Encode()); !ok {
			t.Fatalf("intent %d is not pooled after the restart, want all %d", i, size)
		}
	}
	if _, err := c.nodes[1].blocks.Get(t.Context(), left); !errors.Is(err, storage.ErrNotFound) {
		t.Errorf("a bundle without pooled intents: got %v, want %v", err, storage.ErrNotFound)
	}
}
