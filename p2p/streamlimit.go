package p2p

import (
	"fmt"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// libp2p's limits of streams are shared by all peers, so one stranger that opens streams and says nothing on
// them would keep the members from opening any. The bounds below keep strangers well under those limits.
const (
	// ownStreams is how many inbound streams a stranger can always have: gossip, bitswap, the DHT and requests.
	ownStreams = 8
	// sharedStreams is how many more all strangers can have together. Each can hold 256 KiB until a busy node reads it.
	sharedStreams = 128
)

var errStreams = fmt.Errorf("strangers have too many streams open: %w", network.ErrResourceLimitExceeded)

// A streamLimiter is a resource manager that bounds the inbound streams of peers that are not members.
type streamLimiter struct {
	network.ResourceManager

	member func(peer.ID) bool

	mu     sync.Mutex
	open   map[peer.ID]int
	shared int // shared counts the streams above each peer's ownStreams.
}

func newStreamLimiter(inner network.ResourceManager, member func(peer.ID) bool) *streamLimiter {
	return &streamLimiter{ResourceManager: inner, member: member, open: map[peer.ID]int{}}
}

// OpenStream is called for each stream, before its protocol is chosen.
func (l *streamLimiter) OpenStream(p peer.ID, dir network.Direction) (network.StreamManagementScope, error) {
	if dir != network.DirInbound || l.member(p) {
		return l.ResourceManager.OpenStream(p, dir)
	}

	if !l.add(p) {
		return nil, errStreams
	}

	scope, err := l.ResourceManager.OpenStream(p, dir)
	if err != nil {
		l.remove(p)

		return nil, err
	}

	return &countedStream{StreamManagementScope: scope, end: sync.OnceFunc(func() { l.remove(p) })}, nil
}

// add counts a stream, and reports whether it is within the bounds.
func (l *streamLimiter) add(p peer.ID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.open[p] >= ownStreams {
		if l.shared == sharedStreams {
			return false
		}

		l.shared++
	}

	l.open[p]++

	return true
}

func (l *streamLimiter) remove(p peer.ID) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.open[p]--

	switch {
	case l.open[p] >= ownStreams:
		l.shared--
	case l.open[p] == 0:
		delete(l.open, p)
	}
}

// A countedStream is the scope of a stranger's stream.
type countedStream struct {
	network.StreamManagementScope

	end func()
}

// Done is called when the stream has ended.
func (s *countedStream) Done() {
	s.StreamManagementScope.Done()
	s.end()
}
