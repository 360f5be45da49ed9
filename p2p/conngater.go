package p2p

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// maxBans bounds the memory of bans; the one that ends first is evicted.
const maxBans = 4096

// now returns the wall clock's time, which testing/synctest replaces in tests.
func now() time.Time { return time.Now() }

// connGater refuses connections of banned peers.
type connGater struct {
	mu   sync.Mutex
	bans map[peer.ID]ban

	hasLeft atomic.Bool // hasLeft bans every peer.
}

type ban struct {
	until  time.Time
	reason string
}

func newConnGater() *connGater { return &connGater{bans: map[peer.ID]ban{}} }

func (g *connGater) ban(p peer.ID, d time.Duration, reason string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.bans) >= maxBans {
		var first peer.ID
		for q, b := range g.bans {
			if first == "" || b.until.Before(g.bans[first].until) {
				first = q
			}
		}
		delete(g.bans, first)
	}
	g.bans[p] = ban{now().Add(d), reason}
}

// banned returns the reason of a peer's ban, or "".
func (g *connGater) banned(p peer.ID) string {
	if g.hasLeft.Load() {
		return "this node has left the network"
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	b, ok := g.bans[p]
	if !ok {
		return ""
	}
	if now().After(b.until) {
		delete(g.bans, p)
		return ""
	}
	return b.reason
}

func (g *connGater) InterceptPeerDial(p peer.ID) bool                                { return g.banned(p) == "" }
func (g *connGater) InterceptAccept(network.ConnMultiaddrs) bool                     { return true }
func (g *connGater) InterceptUpgraded(network.Conn) (bool, control.DisconnectReason) { return true, 0 }
func (g *connGater) InterceptSecured(_ network.Direction, p peer.ID, _ network.ConnMultiaddrs) bool {
	return g.banned(p) == ""
}
