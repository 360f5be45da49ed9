package p2p

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/host/autorelay"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
	"github.com/multiformats/go-multiaddr"
)

// A host that others cannot dial asks nodes of its network to relay: a relayed connection carries no gossip, but arranges a direct one by
// hole punching.

const (
	relayCount      = 3               // relays that a host reserves a place at: one may go at any time
	relayWait       = 5 * time.Second // after which fewer candidates than that do
	relayPoll       = 5 * time.Second // between two polls for candidates: the list is in memory
	relayBackoff    = 5 * time.Minute // for which a relay that refused is left alone
	relayCandidates = 16
)

// relayOptions return what a host needs to find relays, and to be one. Only nodes that this host dialled become its relays, so that no
// stranger can offer itself; and only nodes of the network get a place here.
func (h *Host) relayOptions() []libp2p.Option {
	return []libp2p.Option{
		libp2p.EnableRelay(),
		libp2p.EnableRelayService(relay.WithACL(relayAccess{h.peers})),
		libp2p.EnableAutoRelayWithPeerSource(h.findRelays, autorelay.WithNumRelays(relayCount), autorelay.WithMaxCandidates(relayCandidates),
			autorelay.WithMinCandidates(relayCount), autorelay.WithBootDelay(relayWait), autorelay.WithMinInterval(relayPoll), autorelay.WithBackoff(relayBackoff)),
	}
}

// findRelays returns up to most connected nodes, members first, then those that have been connected for the longest. The library finds out
// which of them relay. It may call this before New returns.
func (h *Host) findRelays(_ context.Context, most int) <-chan peer.AddrInfo {
	nodes := h.peers.dialledNodes()
	slices.SortStableFunc(nodes, func(a, b peer.ID) int {
		rank := func(id peer.ID) int {
			if h.reconnect.contains(id) {
				return 0
			}
			return 1
		}
		return cmp.Compare(rank(a), rank(b))
	})

	nodes = nodes[:min(len(nodes), most)]
	out := make(chan peer.AddrInfo, len(nodes))
	for _, id := range nodes {
		out <- peer.AddrInfo{ID: id} // connected, so its addresses are known
	}
	close(out)
	return out
}

// relayAccess lets nodes of the network reserve a place at this relay.
type relayAccess struct{ peers *peerTable }

// AllowReserve implements relay.ACLFilter.
func (r relayAccess) AllowReserve(p peer.ID, _ multiaddr.Multiaddr) bool { return r.peers.isNode(p) }

// AllowConnect implements relay.ACLFilter. The destination has a place, and may be dialled like any node.
func (r relayAccess) AllowConnect(peer.ID, multiaddr.Multiaddr, peer.ID) bool { return true }
