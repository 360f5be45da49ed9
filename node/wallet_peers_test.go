package node

import (
	"errors"
	"testing"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/peer"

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

// The alert for a node without peers reads this gauge.
func TestAWalletDoesNotHideThatANodeHasNoPeers(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)

	wallet, err := libp2p.New(libp2p.NoListenAddrs, libp2p.DisableMetrics())
	if err != nil {
		t.Fatal(err)
	}
	defer wallet.Close()

	node, _ := peer.AddrInfoFromString(c.addresses()[0])
	if err := wallet.Connect(t.Context(), *node); err != nil {
		t.Fatal(err)
	}

	c.wait("the wallet is connected", func() bool { return len(c.nodes[0].host.Peers()) == 1 })

	families, err := c.nodes[0].metrics.Registry.Gather()
	got := -1.0

	for _, f := range families {
		if f.GetName() == "paradox_peers" {
			got = f.GetMetric()[0].GetGauge().GetValue()
		}
	}

	if err != nil || got != 0 {
		t.Errorf("got paradox_peers %v, %v, want 0", got, err)
	}
}
