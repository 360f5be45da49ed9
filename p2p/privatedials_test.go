package p2p

import (
	"net/netip"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
)

// The test asks the gater of a host that is never started, so nothing is dialled.
func TestAPublicHostSkipsStrangersPrivateAddresses(t *testing.T) {
	at := func(host string) []multiaddr.Multiaddr {
		return []multiaddr.Multiaddr{multiaddr.StringCast(host + "/tcp/4001")}
	}

	for _, c := range []struct {
		peer             peer.ID
		address, reached string
		want             bool
	}{
		{"stranger", "/ip4/203.0.113.7", "", true},
		{"stranger", "/ip4/10.0.0.1", "", false},
		{"stranger", "/ip4/100.64.0.1", "", false},
		{"stranger", "/ip4/127.0.0.1", "", false},
		{"stranger", "/ip4/192.168.1.9", "", false},
		{"stranger", "/ip6/fd00::1", "", false},
		{"stranger", "/ip6/::ffff:10.0.0.1", "", false},
		{"stranger", "/ip4/10.0.0.1", "/ip4/203.0.113.7", false},
		{"stranger", "/ip4/10.0.0.1", "/ip4/10.1.2.3", true},
		{"stranger", "/ip4/172.17.0.2", "/ip4/10.1.2.3", false},
		{"configured", "/ip4/10.0.0.1", "", true},
		{"configured", "/ip4/10.0.0.2", "", false},
		{"named", "/ip4/172.17.0.2", "", true},
		{"known", "/ip4/192.168.1.9", "", true},
		{"known", "/ip4/172.17.0.2", "", false},
		{"member", "/ip4/172.17.0.2", "", false},
		{"member", "/ip4/192.168.1.9", "", true},
		{"member", "/ip4/172.17.0.2", "/ip4/10.1.2.3", true},
		{"member", "/ip6/fe80::1", "/ip4/10.1.2.3", false},
	} {
		d := newPrivateDials(func(p peer.ID) bool { return p == "member" }, netip.MustParsePrefix("192.168.1.0/24").Contains)
		d.vouchConfigured(peer.AddrInfo{ID: "configured", Addrs: at("/ip4/10.0.0.1")})
		d.vouchConfigured(peer.AddrInfo{ID: "named", Addrs: at("/dns4/node1")})
		d.vouchKnown(peer.AddrInfo{ID: "known", Addrs: append(at("/ip4/192.168.1.9"), at("/dns4/node2")...)})

		if c.reached != "" {
			d.reached(at(c.reached)[0])
		}

		for public, want := range map[bool]bool{true: c.want, false: true} {
			h := &Host{cfg: &parsedConfig{Config: Config{Public: public}}, private: d}
			if got := h.inboundGater().InterceptAddrDial(c.peer, at(c.address)[0]); got != want {
				t.Errorf("%s at %s after %q, public %t: got %t, want %t", string(c.peer), c.address, c.reached, public, got, want)
			}
		}
	}
}

func TestAConfiguredPeerOpensItsRange(t *testing.T) {
	ctx := testContext(t)
	seed := newHost(t, "seed", nil)
	h := newHost(t, "host", func(c *Config) { c.Bootstrap = seed.Addrs() })
	awaitNode(t, ctx, h, seed.ID())

	address := seed.Info().Addrs[0]
	if !h.private.vouched.Contains(vouchedAddress{peer: seed.ID(), ip: ipOf(address)}) {
		t.Errorf("%s is not vouched for, want that of a bootstrap peer", address)
	}

	if !h.private.allows("stranger", address) || seed.private.allows("stranger", address) {
		t.Error("want the range open at the host that has dialled, and closed at the other")
	}
}
