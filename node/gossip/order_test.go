package gossip

import (
	"context"
	"log/slog"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
)

// newSyncHost returns a host that answers sync/1, and sends its name to asked each time.
func newSyncHost(t *testing.T, name string, asked chan<- string) *p2p.Host {
	t.Helper()

	h, err := p2p.New(t.Context(), p2p.Config{
		Key: seedKey(name, 0), Prefix: "/paradox/test/0011223344556677", Listen: []string{"/ip4/127.0.0.1/tcp/0"},
		Agent: name, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = h.Close() })
	h.Handle(SyncProtocol(), func(context.Context, peer.ID, []byte) ([]byte, error) {
		asked <- name

		return canonical.Encode(SyncResponse{Certificates: [][]byte{}})
	})

	return h
}

func TestAStrangerThatAnsweredOnceDoesNotGoBeforeMembers(t *testing.T) {
	asked := make(chan string, askedPeers)
	s := NewPeers(PeersConfig{
		Host: newSyncHost(t, "own", asked), Status: consensus.NewLatestStatus(), Logger: slog.New(slog.DiscardHandler),
		File: &network.File{Members: []network.Member{{Key: publicOf(seedKey("member", 0))}}},
	})

	events, stop := s.Host.Events(askedPeers)
	defer stop()

	for _, name := range []string{"stranger", "member"} {
		h := newSyncHost(t, name, asked)
		if err := h.Connect(t.Context(), s.Host.Info()); err != nil {
			t.Fatal(err)
		}

		for !slices.Contains(s.shuffled(), h.ID()) {
			<-events
		}

		err := s.Certificates(t.Context(), 1, func([]*ledger.Certificate) (enough, good bool) { return true, true })
		if err != nil {
			t.Fatal(err)
		}

		if got := <-asked; got != name {
			t.Errorf("got the %s asked first, want the %s", got, name)
		}
	}
}
