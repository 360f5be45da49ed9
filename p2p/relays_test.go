package p2p

import (
	"testing"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// onTheInternet makes a host behave as if other peers had found that they can reach it, or that they cannot.
func onTheInternet(reachable bool) func(*Config) {
	return func(c *Config) {
		c.Public = true
		if reachable {
			c.options = []libp2p.Option{libp2p.ForceReachabilityPublic()}
			return
		}

		noService := func(c *libp2p.Config) error { // the library closes what it dials back with only where it serves
			c.AutoNATConfig.EnableService = false
			return nil
		}
		c.options = []libp2p.Option{libp2p.ForceReachabilityPrivate(), noService}
	}
}

// TestARelayFoundThroughTheNetwork: a host that cannot be dialled gets a place at a node that is no bootstrap peer. A connection through it does
// not count as a peer.
func TestARelayFoundThroughTheNetwork(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	ctx := testContext(t)
	relay := newHost(t, "relay", onTheInternet(true))
	hidden := newHost(t, "hidden", func(c *Config) { onTheInternet(false)(c); c.Listen = nil })
	connect(t, ctx, hidden, relay)
	waitFor(t, "a place at the relay", func() bool { return hidden.host.ConnManager().IsProtected(relay.ID(), "autorelay") })

	other := newHost(t, "other", onTheInternet(false))
	connect(t, ctx, other, relay)
	through := multiaddr.StringCast(relay.Addrs()[0] + "/p2p-circuit")
	check(t, other.host.Connect(network.WithAllowLimitedConn(ctx, "test"), peer.AddrInfo{ID: hidden.ID(), Addrs: []multiaddr.Multiaddr{through}}))
	if r := other.Reachability(); len(r.RelayedPeers) != 1 || r.RelayedPeers[0] != hidden.ID() {
		t.Errorf("got relayed peers %v, want %s", r.RelayedPeers, hidden.ID())
	}
	for _, p := range other.Peers() {
		if p.ID == hidden.ID() {
			t.Errorf("got the relayed peer %+v among the peers, want it left out", p)
		}
	}
}

// TestARelayServesItsNetworkOnly: a stranger gets no place, and cannot offer one.
func TestARelayServesItsNetworkOnly(t *testing.T) {
	ctx := testContext(t)
	relay := newHost(t, "relay", onTheInternet(true))
	stranger, err := libp2p.New(libp2p.NoListenAddrs, libp2p.DisableMetrics())
	check(t, err)
	defer stranger.Close()
	check(t, stranger.Connect(ctx, relay.Info()))
	if _, err := client.Reserve(ctx, stranger, relay.Info()); err == nil {
		t.Error("a host that is no node of the network has a place at the relay, want an error")
	}

	dialled := newHost(t, "dialled", nil)
	connect(t, ctx, dialled, relay)
	for p := range relay.findRelays(ctx, 10) {
		t.Errorf("got %s, which dialled this host, as a candidate, want none", p.ID)
	}
	for p := range dialled.findRelays(ctx, 10) {
		if p.ID != relay.ID() {
			t.Errorf("got candidate %s, want %s", p.ID, relay.ID())
		}
	}
}
