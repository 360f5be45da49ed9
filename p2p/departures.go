package p2p

import (
	"github.com/libp2p/go-libp2p/core/metrics"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multiaddr"
)

// Each wallet comes with a new key, often for a second. So a host must keep nothing for a peer that has left.

// trafficTotals is libp2p's counter without the meters per peer, which it never deletes.
type trafficTotals struct{ *metrics.BandwidthCounter }

func (trafficTotals) LogSentMessageStream(int64, protocol.ID, peer.ID) {}
func (trafficTotals) LogRecvMessageStream(int64, protocol.ID, peer.ID) {}

// socketOf returns the address and port of a remote multiaddr. Transports append their names during the handshake.
func socketOf(a multiaddr.Multiaddr) string { return a[:min(len(a), 2)].String() }

// A departureManager is a resource manager that reports the end of each inbound connection to an addressLimiter. Unlike
// the swarm, it also sees those that end during their handshake.
type departureManager struct {
	network.ResourceManager

	limiter *addressLimiter
}

// OpenConnection implements network.ResourceManager.
func (m departureManager) OpenConnection(
	dir network.Direction, usefd bool, from multiaddr.Multiaddr,
) (network.ConnManagementScope, error) {
	scope, err := m.ResourceManager.OpenConnection(dir, usefd, from)
	if err != nil || dir != network.DirInbound {
		return scope, err
	}

	return &departureScope{ConnManagementScope: scope, limiter: m.limiter, from: from}, nil
}

type departureScope struct {
	network.ConnManagementScope

	limiter *addressLimiter
	from    multiaddr.Multiaddr
}

// Done is called when the connection has ended.
func (s *departureScope) Done() {
	s.limiter.release(s.from)
	s.ConnManagementScope.Done()
}
