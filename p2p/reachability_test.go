package p2p

import (
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
)

// waitFor looks until the condition holds.
func waitFor(t *testing.T, what string, condition func() bool) {
	t.Helper()
	ctx := testContext(t)
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !condition() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

// TestReach: what others found out decides how this host can be reached.
func TestReach(t *testing.T) {
	here := []multiaddr.Multiaddr{multiaddr.StringCast("/ip4/203.0.113.7/tcp/4001")}
	for name, c := range map[string]struct {
		events []any
		want   Reach
	}{
		"at the start":         {nil, ReachUnknown},
		"confirmed":            {[]any{event.EvtHostReachableAddrsChanged{Reachable: here}}, ReachDirect},
		"one of two":           {[]any{event.EvtHostReachableAddrsChanged{Reachable: here, Unreachable: here}}, ReachDirect},
		"refuted":              {[]any{event.EvtHostReachableAddrsChanged{Unreachable: here}}, ReachNone},
		"one is untested":      {[]any{event.EvtHostReachableAddrsChanged{Unreachable: here, Unknown: here}}, ReachUnknown},
		"dialled back":         {[]any{event.EvtLocalReachabilityChanged{Reachability: network.ReachabilityPublic}}, ReachDirect},
		"not dialled back":     {[]any{event.EvtLocalReachabilityChanged{Reachability: network.ReachabilityPrivate}}, ReachNone},
		"relayed":              {[]any{event.EvtHostReachableAddrsChanged{Unreachable: here}, event.EvtAutoRelayAddrsUpdated{RelayAddrs: here}}, ReachRelayed},
		"relayed, then direct": {[]any{event.EvtAutoRelayAddrsUpdated{RelayAddrs: here}, event.EvtHostReachableAddrsChanged{Reachable: here}}, ReachDirect},
		"the relay has gone":   {[]any{event.EvtHostReachableAddrsChanged{Unreachable: here}, event.EvtAutoRelayAddrsUpdated{RelayAddrs: here}, event.EvtAutoRelayAddrsUpdated{}}, ReachNone},
	} {

		var r reachability
		got := r.reach()
		for _, e := range c.events {
			_, got = r.record(e)
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// TestQUICAddressesAreTestedAtOnce: a host on the internet tests the QUIC addresses of others without dialling a hundred first.
func TestQUICAddressesAreTestedAtOnce(t *testing.T) {
	h := newHost(t, "a", func(c *Config) { c.Public = true })
	var c libp2p.Config
	check(t, c.Apply(h.publicOptions()...))
	if !c.CustomUDPBlackHoleSuccessCounter || c.UDPBlackHoleSuccessCounter != nil {
		t.Error("the host counts its dials over UDP as libp2p does by default, want no counter")
	}
}

// TestReachabilityFollowsTheHost: what libp2p reports on its bus is shown with the host's ID.
func TestReachabilityFollowsTheHost(t *testing.T) {
	h := newHost(t, "a", func(c *Config) { c.Public = true })
	emitter, err := h.host.EventBus().Emitter(new(event.EvtHostReachableAddrsChanged))
	check(t, err)
	defer emitter.Close()
	a := multiaddr.StringCast("/ip4/203.0.113.7/tcp/4001")
	check(t, emitter.Emit(event.EvtHostReachableAddrsChanged{Reachable: []multiaddr.Multiaddr{a}}))
	waitFor(t, "the confirmed address", func() bool { return len(h.Reachability().Confirmed) > 0 })
	if got, want := h.Reachability().Confirmed[0], a.String()+"/p2p/"+h.ID().String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	forwarded := newHost(t, "forwarded", func(c *Config) { c.Public, c.Announce = true, []string{"/dns4/node.example/tcp/31001"} })
	forwarded.reach.record(event.EvtLocalReachabilityChanged{Reachability: network.ReachabilityPrivate})
	if r := forwarded.Reachability(); r.Reach != ReachUnknown {
		t.Errorf("an announced name that no peer tests: got %+v, want %s", r, ReachUnknown)
	}

	caller := newHost(t, "caller", nil)
	check(t, caller.Connect(testContext(t), peer.AddrInfo{ID: forwarded.ID(), Addrs: forwarded.host.Network().ListenAddresses()}))
	waitFor(t, "the peer that dialled it", func() bool { return forwarded.Reachability().Reach == ReachDirect })

	h.reach.HolePunchFinished("initiator", 1, nil, nil, nil)
	if r := h.Reachability(); r.Reach != ReachDirect || r.Punched != 0 || r.Unpunched != 1 {
		t.Errorf("got %+v, want it direct, and one failed hole punch", r)
	}
	if r := newHost(t, "b", nil).Reachability(); r.Reach != ReachLocal {
		t.Errorf("a host of a local network: got %+v, want %s", r, ReachLocal)
	}
}

// fakeRouter forwards one outer address to every listener.
type fakeRouter struct{ outer multiaddr.Multiaddr }

func (r fakeRouter) GetMapping(multiaddr.Multiaddr) multiaddr.Multiaddr { return r.outer }
func (fakeRouter) HasDiscoveredNAT() bool                               { return true }
func (fakeRouter) Close() error                                         { return nil }

func TestMappedPortsAreReported(t *testing.T) {
	h := newHost(t, "a", func(c *Config) { c.Public = true })
	if h.reach.nat == nil {
		t.Fatal("got no port mapper, want one on a public host")
	}

	const outer = "/ip4/203.0.113.7/tcp/31001"
	h.reach.nat = fakeRouter{multiaddr.StringCast(outer)}
	if got, want := h.Reachability().Mapped, []string{outer + "/p2p/" + h.ID().String()}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}

	h.reach.nat = fakeRouter{}
	if got := h.Reachability().Mapped; len(got) != 0 {
		t.Errorf("a router that forwards nothing: got %v, want none", got)
	}
}
