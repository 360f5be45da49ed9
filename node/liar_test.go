package node

import (
	"bytes"
	"context"
	"io"
	"sync/atomic"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/p2p"
)

// forkedHeights is how many heights the vault has settled, and the fork of a liar too.
const forkedHeights = 12

// A liar is a peer with a state that a quorum has signed and the vault has never settled, and with the events that would fit.
type liar struct {
	state  []byte
	events []ledger.Event
	asked  atomic.Int64
}

// lies makes the state of a fork, with the keys of all members.
func (c *cluster) lies() *liar {
	c.t.Helper()
	real := c.vault
	c.vault = consensustest.New(c.file)
	a, b := c.wallet(0, openingFunds), c.wallet(1, openingFunds)
	h := c.past(forkedHeights, a, b)
	l := &liar{state: h.snapshot()}
	head, _ := h.view.Head()
	var err error
	l.events, err = h.view.Events(0, head.Number)
	h.must(err)
	c.vault = real
	return l
}

// join connects the liar to the network.
func (l *liar) join(c *cluster) {
	c.t.Helper()
	host, err := p2p.New(c.t.Context(), p2p.Config{Key: seedKey("liar", 0), Prefix: c.file.Prefix(), Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Agent: "liar"})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = host.Close() })
	c.peers = append(c.peers, host.Addrs()...)

	host.Handle(p2p.Protocol{Name: "history/1", MaxRequest: 16, MaxResponse: 1 << 10}, func(context.Context, peer.ID, []byte) ([]byte, error) {
		return canonical.Encode(archive.Info{First: 1 << 19, Height: 1 << 20})
	})
	host.HandleDownload(p2p.Protocol{Name: "snapshot/1", MaxResponse: 1 << 30}, func(_ context.Context, to io.Writer) error {
		l.asked.Add(1)
		_, err := io.Copy(to, bytes.NewReader(l.state))
		return err
	})
	host.Handle(gossip.SyncProtocol(), func(_ context.Context, _ peer.ID, request []byte) ([]byte, error) {
		var in gossip.SyncRequest
		if err := canonical.Decode(request, &in, canonical.Limits{Nested: 4, List: 2048, Pairs: 16}); err != nil {
			return nil, err
		}
		return gossip.EncodeEvents(l.events[min(int(in.From)-1, len(l.events)):])
	})
}

// TestAForgedStateDoesNotStopANode: the same liar, and a node that follows the vault and lacks the heights. It waits for another peer, which has them.
func TestAForgedStateDoesNotStopANode(t *testing.T) {
	c := newCluster(t, 1)
	a, b := c.wallet(0, openingFunds), c.wallet(1, 0)
	h := c.past(forkedHeights, a, b)
	l := c.lies()
	l.join(c)
	c.newcomer()
	c.start(1)
	c.wait("the liar's state has come twice", func() bool { return l.asked.Load() > 1 })
	if s := c.nodes[1].status.Status(); s.Synced || s.Height != 0 {
		t.Errorf("by a liar's word: got height %d, synced %v, want 0, false", s.Height, s.Synced)
	}

	h.archive(0, true, h.honest)
	if last := c.agreed(forkedHeights); last.StateDigest != h.state.Digest() {
		t.Errorf("got state %s, want %s", last.StateDigest.Hex(), h.state.Digest().Hex())
	}
}
