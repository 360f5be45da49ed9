package p2p

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/phantom-paradox/paradox/internal/overload"
)

// The inbound connections of an address that are in their handshake are at most maxHandshakes, or more where Limits.ConnsPerAddress says that many nodes
// share an address. libp2p gives a connection 15 s to tell whose it is, and all of them share transientIn places. Without this bound a single machine
// that opens connections and says nothing keeps all others out.
const (
	maxHandshakes  = defaultConnsPerAddress / handshakeShare
	handshakeShare = 4 // the connections of an address are this many times its handshakes
	siteHandshakes = 3 // times those of an address, see siteOf
)

var errHandshakes = errors.New("too many connections from this address are in their handshake")

// handshakeLimiter counts the inbound connections that are in their handshake, by address and by site.
type handshakeLimiter struct {
	most int // of an address

	mu    sync.Mutex
	count map[netip.Prefix]int

	// queue holds back the connections that can wait, and watchers has a context.CancelFunc for each one's socket.
	queue    *overload.Queue[netip.Prefix]
	watchers sync.Map
}

func newHandshakeLimiter(l Limits) *handshakeLimiter {
	most := max(maxHandshakes, l.ConnsPerAddress/handshakeShare)
	queue := overload.NewQueue[netip.Prefix](most, l.ConnsPerAddress)

	return &handshakeLimiter{most: most, count: map[netip.Prefix]int{}, queue: queue}
}

// inTurn calls accept once begin has room for a connection, and keeps that room until its handshake is over or it has
// ended, which accept reports by calling ended. It returns false if there was no room in time.
func (l *handshakeLimiter) inTurn(ctx context.Context, from netip.AddrPort, accept func(ended func())) bool {
	endpoint, _ := manet.FromNetAddr(net.TCPAddrFromAddrPort(from)) // An invalid address has no limit.

	subnet, limited := subnetOf(endpoint)
	if !limited {
		accept(func() {})
		return true
	}

	waiting, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()

	leave, ok := l.queue.Enter(waiting, subnet)
	if !ok {
		return false
	}
	defer leave()

	handshake, over := context.WithTimeout(ctx, pendingTimeout)
	defer over()

	l.watchers.Store(socketOf(endpoint), over)
	defer l.watchers.Delete(socketOf(endpoint))

	accept(over)
	<-handshake.Done()

	return true
}

// begin counts a connection, unless its address has too many. The caller calls end when the handshake is over.
func (l *handshakeLimiter) begin(from multiaddr.Multiaddr) (end func(), ok bool) {
	subnet, limited := subnetOf(from)
	if !limited {
		return func() {}, true
	}
	site := siteOf(subnet)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count[subnet] >= l.most || l.count[site] >= siteHandshakes*l.most {
		return nil, false
	}

	l.count[subnet]++
	l.count[site]++
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, p := range []netip.Prefix{subnet, site} {
			if l.count[p]--; l.count[p] == 0 {
				delete(l.count, p)
			}
		}

		if over, ok := l.watchers.Load(socketOf(from)); ok {
			over.(context.CancelFunc)()
		}
	}), true
}

// A handshakeScope is the scope of an inbound connection. The handshake is over when the peer is known, or the connection has failed.
type handshakeScope struct {
	network.ConnManagementScope
	end func()
}

func (s *handshakeScope) SetPeer(p peer.ID) error {
	defer s.end()
	return s.ConnManagementScope.SetPeer(p)
}

func (s *handshakeScope) Done() {
	defer s.end()
	s.ConnManagementScope.Done()
}

// VerifySourceAddress makes QUIC peers prove that they receive what is sent to their address, which takes one round trip more. Otherwise packets
// with a forged source could use up the places of a member's address.
func (m *countingManager) VerifySourceAddress(net.Addr) bool { return true }
