package peers

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	libnet "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	msmux "github.com/multiformats/go-multistream"
	"golang.org/x/sync/semaphore"

	"github.com/phantom-paradox/paradox/internal/peerdial"
)

const (
	// maxRequests bounds the open requests to one node. A node grants every peer eight streams, and gossip and pings
	// need one each.
	maxRequests = 6
	// maxWaits is how many of them may be event streams or wait for a confirmation.
	maxWaits = maxRequests / 2

	dialTimeout = 10 * time.Second
	// quietTime is how long a connection counts as alive after an answer. After that, it must first answer a ping
	// within pingTimeout.
	quietTime   = 10 * time.Second
	pingTimeout = 2 * time.Second
)

// A node is one peer, with the state of the connection to it.
type node struct {
	host   host.Host
	dialer *peerdial.Dialer
	info   peer.AddrInfo
	name   string

	requests   *semaphore.Weighted
	waits      *semaphore.Weighted
	connecting *semaphore.Weighted // connecting is a lock for which a caller can stop waiting.

	mu       sync.Mutex
	streams  int
	used     time.Time // used is when the last stream ended.
	answered time.Time // answered is zero if the last exchange got no answer.
}

func newNode(h host.Host, dialer *peerdial.Dialer, info peer.AddrInfo) *node {
	return &node{
		host: h, dialer: dialer, info: info, name: "http://" + info.ID.String() + ".invalid",
		requests: semaphore.NewWeighted(maxRequests), waits: semaphore.NewWeighted(maxWaits),
		connecting: semaphore.NewWeighted(1),
	}
}

// A stream ends with the context that it was opened with.
type stream struct {
	libnet.Stream

	end func()
}

// Close ends both directions at once, so that the node stops working on an answer that nobody reads.
func (s *stream) Close() error {
	s.end()

	return nil
}

// open returns a new stream, and connects first if that is needed. After an error, nothing has been sent.
func (n *node) open(ctx context.Context, id protocol.ID) (*stream, error) {
	n.countStreams(1)

	s, err := n.negotiate(ctx, id)
	if err != nil {
		n.countStreams(-1)

		return nil, err
	}

	reset := sync.OnceFunc(func() {
		_ = s.Reset()

		n.countStreams(-1)
	})
	detach := context.AfterFunc(ctx, reset)

	return &stream{Stream: s, end: func() {
		detach()
		reset()
	}}, nil
}

func (n *node) negotiate(ctx context.Context, id protocol.ID) (libnet.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()

	if err := n.connect(ctx); err != nil {
		return nil, err
	}

	s, err := n.host.NewStream(libnet.WithNoDial(ctx, "connected"), n.info.ID, id)
	if _, unsupported := errors.AsType[msmux.ErrNotSupported[protocol.ID]](err); unsupported {
		return nil, ErrNotServed
	}

	return s, err
}

// connect dials the node unless a connection to it is alive.
func (n *node) connect(ctx context.Context) error {
	if err := n.connecting.Acquire(ctx, 1); err != nil {
		return err
	}
	defer n.connecting.Release(1)

	links := n.host.Network()
	if links.Connectedness(n.info.ID) == libnet.Connected && n.isAlive(ctx) {
		return nil
	}

	if errors.Is(ctx.Err(), context.Canceled) { // Other requests may be using the connection.
		return ctx.Err()
	}

	_ = links.ClosePeer(n.info.ID)

	err := n.dial(ctx)
	n.noteExchange(err)

	return err
}

// isAlive reports whether the node has answered lately, or answers a ping.
func (n *node) isAlive(ctx context.Context) bool {
	n.mu.Lock()
	answered := n.answered
	n.mu.Unlock()

	if time.Since(answered) < quietTime {
		return true
	}

	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()

	pong, ok := <-ping.Ping(libnet.WithNoDial(ctx, "ping"), n.host, n.info.ID)
	if !ok || pong.Error != nil {
		return false
	}

	n.noteExchange(nil)

	return true
}

// noteExchange records how an exchange with the node has ended.
func (n *node) noteExchange(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()

	n.answered = time.Time{}
	if err == nil {
		n.answered = time.Now().Round(0) // Unlike the monotonic clock, the wall clock runs while a laptop sleeps.
	}
}

func (n *node) countStreams(change int) {
	n.mu.Lock()
	defer n.mu.Unlock()

	n.streams += change
	n.used = time.Now()
}

func (n *node) closeIfIdleSince(since time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()

	if n.streams == 0 && n.used.Before(since) {
		_ = n.host.Network().ClosePeer(n.info.ID)
	}
}
