package p2p

import (
	"testing"

	"github.com/libp2p/go-libp2p/core/event"
	basichost "github.com/libp2p/go-libp2p/p2p/host/basic"
	"github.com/multiformats/go-multiaddr"
)

// noRouter maps no port.
type noRouter struct{ basichost.NATManager }

func (noRouter) GetMapping(multiaddr.Multiaddr) multiaddr.Multiaddr { return nil }

func TestTheTCPAddressBehindOneToOneNATFollowsFromQUIC(t *testing.T) {
	const (
		tcp, secure = "/ip4/0.0.0.0/tcp/4002", "/tls/sni/*.example.org/ws"
		kept, moved = "/ip4/203.0.113.7/udp/4001/quic-v1", "/ip4/203.0.113.7/udp/50000/quic-v1"
	)
	list := func(text string) []multiaddr.Multiaddr { return []multiaddr.Multiaddr{multiaddr.StringCast(text)} }

	for name, c := range map[string]struct {
		seen         event.EvtHostReachableAddrsChanged
		listen, want string
	}{
		"TCP": {event.EvtHostReachableAddrsChanged{Reachable: list(kept)}, tcp, "/ip4/203.0.113.7/tcp/4002"},
		"WebSocket": {
			event.EvtHostReachableAddrsChanged{Reachable: list(kept)}, tcp + secure, "/ip4/203.0.113.7/tcp/4002" + secure,
		},
		"a NAT that changes ports": {event.EvtHostReachableAddrsChanged{Reachable: list(moved)}, tcp, ""},
		"a closed NAT":             {event.EvtHostReachableAddrsChanged{Unreachable: list(kept)}, tcp, ""},
		"loopback":                 {event.EvtHostReachableAddrsChanged{Reachable: list(kept)}, "/ip4/127.0.0.1/tcp/1", ""},
	} {
		var r reachability
		r.record(c.seen)

		ports := translatedPorts{noRouter{}, func() []multiaddr.Multiaddr {
			return list("/ip4/0.0.0.0/udp/4001/quic-v1")
		}, r.confirmed}

		if got := ports.GetMapping(multiaddr.StringCast(c.listen)).String(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
