package node

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/wire"
)

func TestByDefaultANodeNeitherServesNorRevealsAWallet(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	c.wait("the node is synced", func() bool { return c.nodes[0].status.Status().Synced })

	if c.nodes[0].host.WebSocketHandler() != nil {
		t.Error("the API's port takes WebSockets, want that only with an address in p2p.listen")
	}

	events, end := c.nodes[0].backend.Subscribe()
	defer end()

	file := *c.file
	file.Bootstrap = c.addresses()

	if _, err := peers.Connect(t.Context(), &file); !errors.Is(err, peers.ErrNotServed) {
		t.Fatalf("got %v, want %v", err, peers.ErrNotServed)
	}

	var got wire.PeerEvent

	c.wait("the wallet's event has come", func() bool {
		for len(events) > 0 && got.State == "" {
			got, _ = (<-events).Data.(wire.PeerEvent)
		}

		return got.State != ""
	})

	if got.State != "connected" || got.Detail != "" || got.Peers != 0 {
		t.Errorf("got %+v, want a connection without an address that does not count", got)
	}
}
