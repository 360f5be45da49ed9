package p2p

import (
	"net/netip"
	"slices"
	"sort"
	"sync"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// PeerInfo describes a connected peer.
type PeerInfo struct {
	ID      peer.ID
	Addr    string // remote address of the first connection
	Inbound bool
	Agent   string        // as the peer names itself
	Version uint32        // negotiated node protocol version; 0: not a node of this network (a wallet, a public IPFS client)
	Speaks  Versions      // all versions that the peer speaks; zero with Version
	Latency time.Duration // 0: not yet measured
	Score   float64       // gossip score; below -1000 its messages are ignored
	Dropped uint64        // messages dropped because the peer exceeded its rate limit
	Since   time.Time
}

// peerTable holds the connected peers.
type peerTable struct {
	mu     sync.Mutex
	byID   map[peer.ID]*peerEntry
	scores map[peer.ID]float64

	handshaking map[string]bool // by connection ID: this node has begun the handshake
}

type peerEntry struct {
	addr    string
	ip      netip.Addr
	inbound bool
	since   time.Time
	agent   string
	version uint32
	speaks  Versions
	latency time.Duration

	noHandshake bool      // noHandshake is set if its identification did not name the nodes' handshake.
	used        time.Time // used is when it last sent a wallet's request or a message.
	announced   []string  // announced has the addresses that it names as its own.

	unknown bool // it has sent a message of a form that this release does not know

	processes        map[string]remoteProcess // by connection ID: the process at the other end
	duplicateChecked time.Time                // when its processes were last asked if they still run
}

func newPeerTable() *peerTable {
	return &peerTable{byID: map[peer.ID]*peerEntry{}, handshaking: map[string]bool{}}
}

func (b *peerTable) setScores(all map[peer.ID]*pubsub.PeerScoreSnapshot) {
	score := make(map[peer.ID]float64, len(all))
	for p, s := range all {
		score[p] = s.Score
	}
	b.mu.Lock()
	b.scores = score
	b.mu.Unlock()
}

// score returns a peer's gossip score at the last inspection. A bad score outlasts the connection.
func (b *peerTable) score(p peer.ID) float64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.scores[p]
}

// addConnection records a connection and reports whether it is the peer's first. A connection that has already closed is not
// recorded, since its disconnect may have been handled before. Neither is one through a relay: it carries no gossip and no requests,
// and only serves to arrange a direct one.
func (b *peerTable) addConnection(c network.Conn) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, ok := b.byID[c.RemotePeer()]; ok || c.IsClosed() || c.Stat().Limited {
		return false
	}
	b.byID[c.RemotePeer()] = &peerEntry{
		addr: c.RemoteMultiaddr().String(), ip: ipOf(c.RemoteMultiaddr()),
		inbound: c.Stat().Direction == network.DirInbound, since: now(), used: now(),
	}
	return true
}

// beginHandshake reports whether the handshake on a connection has yet to begin, and records that it has begun.
func (b *peerTable) beginHandshake(c network.Conn) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.handshaking[c.ID()] || c.IsClosed() {
		return false
	}
	b.handshaking[c.ID()] = true
	return true
}

// endHandshake records that the peer is not a node of this network at present, so that a later handshake may begin.
func (b *peerTable) endHandshake(c network.Conn) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.handshaking, c.ID())
}

// remove deletes a peer unless another of its connections remains, and reports whether it did. A connection made in between is
// either seen by remains or recorded afterwards.
func (b *peerTable) remove(p peer.ID, remains func() bool) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, ok := b.byID[p]; !ok || remains() {
		return false
	}
	delete(b.byID, p)
	return true
}

// setNode records the result of a handshake, and reports whether the peer was not known as a node before.
func (b *peerTable) setNode(p peer.ID, agent string, speaks Versions, version uint32) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	e, ok := b.byID[p]
	if !ok || e.version != 0 {
		return false
	}
	e.agent, e.speaks, e.version = agent, speaks, version
	return true
}

// update calls fn with the entry of a peer, under the lock, if the peer is connected.
func (b *peerTable) update(p peer.ID, fn func(*peerEntry)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if e, ok := b.byID[p]; ok {
		fn(e)
	}
}

func (b *peerTable) setLatency(p peer.ID, d time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if e, ok := b.byID[p]; ok {
		e.latency = d
	}
}

func (b *peerTable) ip(p peer.ID) netip.Addr {
	b.mu.Lock()
	defer b.mu.Unlock()
	if e, ok := b.byID[p]; ok {
		return e.ip
	}
	return netip.Addr{}
}

// versions returns the protocol versions that a peer speaks, zero if it is no node of this network.
func (b *peerTable) versions(p peer.ID) Versions {
	b.mu.Lock()
	defer b.mu.Unlock()
	if e, ok := b.byID[p]; ok {
		return e.speaks
	}
	return Versions{}
}

// noteUnknown records that a peer has sent a message of an unknown form, and reports whether it is the first one.
func (b *peerTable) noteUnknown(p peer.ID) (first bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	e, ok := b.byID[p]
	if !ok || e.unknown {
		return false
	}
	e.unknown = true
	return true
}

// isNode reports whether a peer has shown to be a node of this network.
func (b *peerTable) isNode(p peer.ID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	e, ok := b.byID[p]
	return ok && e.version > 0
}

// dialledNodes returns the nodes of this network that this host dialled, the longest connected first.
func (b *peerTable) dialledNodes() []peer.ID {
	b.mu.Lock()
	defer b.mu.Unlock()
	var out []peer.ID
	for p, e := range b.byID {
		if e.version > 0 && !e.inbound {
			out = append(out, p)
		}
	}
	slices.SortFunc(out, func(p, q peer.ID) int { return b.byID[p].since.Compare(b.byID[q].since) })
	return out
}

// hasInbound reports whether a node of this network dialled this host.
func (b *peerTable) hasInbound() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range b.byID {
		if e.version > 0 && e.inbound {
			return true
		}
	}
	return false
}

// countNodes returns the number of peers that are nodes of this network.
func (b *peerTable) countNodes() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := 0
	for _, e := range b.byID {
		if e.version > 0 {
			n++
		}
	}
	return n
}

// Peers returns the peers with a direct connection, the longest connected first.
func (h *Host) Peers() []PeerInfo {
	b := h.peers
	b.mu.Lock()
	out := make([]PeerInfo, 0, len(b.byID))
	for p, e := range b.byID {
		out = append(out, PeerInfo{
			ID: p, Addr: e.addr, Inbound: e.inbound, Agent: e.agent, Version: e.version, Speaks: e.speaks,
			Latency: e.latency, Score: b.scores[p], Since: e.since,
		})
	}

	b.mu.Unlock()
	for i := range out {
		out[i].Dropped = h.rates.dropped(out[i].ID)
	}

	sort.Slice(out, func(i, j int) bool {
		if !out[i].Since.Equal(out[j].Since) {
			return out[i].Since.Before(out[j].Since)
		}

		return out[i].ID < out[j].ID
	})

	return out
}

// notifiee updates the peer table and emits events.
func (h *Host) notifiee() network.Notifiee {
	return &network.NotifyBundle{
		ConnectedF: func(_ network.Network, c network.Conn) { h.connected(c) },
		DisconnectedF: func(n network.Network, c network.Conn) {
			h.peers.removeConnection(c)
			if !h.peers.remove(c.RemotePeer(), func() bool { return n.Connectedness(c.RemotePeer()) == network.Connected }) {
				return
			}
			h.events.emit(Event{Kind: PeerDisconnected, Peer: c.RemotePeer()})
			h.wakeMaintenance()
		},
	}
}

// connected records a connection. A handshake may finish before the swarm reports its connection, and calls this first.
func (h *Host) connected(c network.Conn) {
	h.rememberMember(c)
	if c.Stat().Direction == network.DirOutbound {
		h.private.reached(c.RemoteMultiaddr())
	}
	if h.peers.addConnection(c) {
		h.events.emit(Event{Kind: PeerConnected, Peer: c.RemotePeer(), Detail: c.RemoteMultiaddr().String()})
	}
}
