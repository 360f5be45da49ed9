package p2p

import (
	"slices"
	"sync"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/peer"
)

// ring holds the host's direct peers in gossip (docs/decisions/0027-ring-of-direct-peers.md).
type ring struct {
	mu         sync.Mutex // held while the library is called, so its callbacks for messages must not take it
	neighbours []peer.ID  // at most two
	direct     []peer.ID  // the neighbours that the library treats as direct peers
}

// SetRing makes the host's two neighbours in a circular list its direct peers: it forwards every message to them, regardless of the mesh. All hosts
// in the list must use the same order. A host that is not in the list has no direct peers.
func (h *Host) SetRing(ids ...peer.ID) {
	h.ring.mu.Lock()
	h.ring.neighbours = neighbours(ids, h.ID())
	h.ring.mu.Unlock()

	h.updateDirectPeers()
}

func neighbours(ids []peer.ID, self peer.ID) []peer.ID {
	i, n := slices.Index(ids, self), len(ids)
	if i < 0 || n < 2 {
		return nil
	}
	return slices.Compact([]peer.ID{ids[(i+n-1)%n], ids[(i+1)%n]})
}

// inspectScores receives the library's scores once per scoreInspect.
func (h *Host) inspectScores(all map[peer.ID]*pubsub.PeerScoreSnapshot) {
	h.peers.setScores(all)
	h.updateDirectPeers()
}

// updateDirectPeers leaves out neighbours with a bad score, because the library never graylists a direct peer.
func (h *Host) updateDirectPeers() {
	h.ring.mu.Lock()
	defer h.ring.mu.Unlock()
	want := slices.DeleteFunc(slices.Clone(h.ring.neighbours), func(p peer.ID) bool { return h.peers.score(p) < scoreGossip })

	for _, p := range h.ring.direct {
		if !slices.Contains(want, p) && h.pubsub.RemoveDirectPeer(p) != nil {
			return // the host is closed
		}
	}
	for _, p := range want {
		if !slices.Contains(h.ring.direct, p) && h.pubsub.AddDirectPeer(peer.AddrInfo{ID: p}) != nil {
			return // the host is closed
		}
	}
	h.ring.direct = want
}
