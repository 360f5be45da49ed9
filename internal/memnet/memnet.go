// Package memnet is a network in memory for tests in virtual time. A goroutine that waits for a socket stops the clock
// of testing/synctest, and one that waits for a connection of this network does not.
package memnet

import (
	"context"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// A Network connects its own listeners and dialers. The nil Network is the machine's real one.
type Network struct {
	mu        sync.Mutex
	listeners []*listener // listeners has that of port i+1 at index i.
}

type key struct{}

// With returns a context by which the servers and pools that are made with it use a network.
func With(ctx context.Context, n *Network) context.Context { return context.WithValue(ctx, key{}, n) }

// From returns the network of a context, or nil.
func From(ctx context.Context) *Network {
	n, _ := ctx.Value(key{}).(*Network)

	return n
}

// Listen listens on a TCP address. In memory it ignores the address, and takes a new port of the loopback.
func (n *Network) Listen(ctx context.Context, address string) (net.Listener, error) {
	if n == nil {
		return (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	l := &listener{port: len(n.listeners) + 1, incoming: make(chan net.Conn), closed: make(chan struct{})}
	n.listeners = append(n.listeners, l)

	return l, nil
}

// Dialer returns the dial function of an http.Transport. The timeout is that of a real connection.
func (n *Network) Dialer(timeout time.Duration) func(ctx context.Context, kind, address string) (net.Conn, error) {
	if n == nil {
		return (&net.Dialer{Timeout: timeout}).DialContext
	}

	return n.dial
}

func (n *Network) dial(ctx context.Context, kind, address string) (net.Conn, error) {
	if l := n.find(address); l != nil {
		near, far := net.Pipe()

		select {
		case l.incoming <- far:
			return near, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-l.closed:
		}
	}

	return nil, &net.OpError{Op: "dial", Net: kind, Err: platform.ErrConnectionRefused}
}

// find returns the listener of an address, or nil.
func (n *Network) find(address string) *listener {
	n.mu.Lock()
	defer n.mu.Unlock()

	_, text, _ := net.SplitHostPort(address) // The port of a malformed one is empty.
	if port, err := strconv.Atoi(text); err == nil && port >= 1 && port <= len(n.listeners) {
		return n.listeners[port-1]
	}

	return nil
}

type listener struct {
	port     int
	incoming chan net.Conn
	closed   chan struct{}
	closing  sync.Once
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.incoming:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *listener) Close() error {
	l.closing.Do(func() { close(l.closed) })

	return nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: l.port} }
