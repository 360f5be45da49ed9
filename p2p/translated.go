package p2p

import (
	"slices"

	basichost "github.com/libp2p/go-libp2p/p2p/host/basic"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// A translatedPorts adds the TCP address of a host behind a NAT that keeps port numbers, such as a
// cloud's 1:1 NAT, to the ports that a router maps.
//
// Peers report a host's public QUIC address, because it dials from its listening port. It dials
// TCP from other ports, so they cannot report that address. If they reach a UDP port under its own
// number, the TCP ports are assumed to be open too. The guess is offered as a mapping, because
// AutoNAT tests mappings, and does not test what an address factory adds.
type translatedPorts struct {
	basichost.NATManager

	listening func() []multiaddr.Multiaddr
	confirmed func() []multiaddr.Multiaddr // that peers could dial
}

// GetMapping returns the public address of a listening address, or nil if none is known.
func (t translatedPorts) GetMapping(listen multiaddr.Multiaddr) multiaddr.Multiaddr {
	if mapped := t.NATManager.GetMapping(listen); mapped != nil {
		return mapped
	}
	if !isIPv4Port(listen, multiaddr.P_TCP) || manet.IsIPLoopback(listen) {
		return nil
	}

	for _, public := range t.confirmed() {
		if !isIPv4Port(public, multiaddr.P_UDP) {
			continue
		}

		samePort := func(a multiaddr.Multiaddr) bool { return isIPv4Port(a, multiaddr.P_UDP) && a[1].Equal(&public[1]) }
		if slices.ContainsFunc(t.listening(), samePort) {
			return slices.Concat(public[:1], listen[1:])
		}
	}
	return nil
}

func isIPv4Port(a multiaddr.Multiaddr, protocol int) bool {
	return len(a) >= 2 && a[0].Code() == multiaddr.P_IP4 && a[1].Code() == protocol
}
