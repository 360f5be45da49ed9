package p2p

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// A streamConn is a stream as a connection. It forgets the stream when that ends, because a stream keeps its unread
// bytes, and net/http keeps a connection for half a second after an upload that it has not read.
type streamConn struct {
	stream        atomic.Pointer[network.Stream] // stream is nil after Close or Reset.
	local, remote net.Addr
}

func newStreamConn(stream network.Stream, local, remote net.Addr) *streamConn {
	c := &streamConn{local: local, remote: remote}
	c.stream.Store(&stream)

	return c
}

// Reset ends the stream in both directions, and leaves its link open.
func (c *streamConn) Reset() error { return withStream(c.stream.Swap(nil), network.Stream.Reset) }

func (c *streamConn) Close() error { return withStream(c.stream.Swap(nil), network.Stream.Close) }

func (c *streamConn) Read(p []byte) (int, error) {
	if s := c.stream.Load(); s != nil {
		return (*s).Read(p)
	}

	return 0, net.ErrClosed
}

func (c *streamConn) Write(p []byte) (int, error) {
	if s := c.stream.Load(); s != nil {
		return (*s).Write(p)
	}

	return 0, net.ErrClosed
}

func (c *streamConn) LocalAddr() net.Addr  { return c.local }
func (c *streamConn) RemoteAddr() net.Addr { return c.remote }

func (c *streamConn) SetDeadline(t time.Time) error {
	return withStream(c.stream.Load(), func(s network.Stream) error { return s.SetDeadline(t) })
}

func (c *streamConn) SetReadDeadline(t time.Time) error {
	return withStream(c.stream.Load(), func(s network.Stream) error { return s.SetReadDeadline(t) })
}

func (c *streamConn) SetWriteDeadline(t time.Time) error {
	return withStream(c.stream.Load(), func(s network.Stream) error { return s.SetWriteDeadline(t) })
}

// withStream calls do, unless the stream has ended.
func withStream(s *network.Stream, do func(network.Stream) error) error {
	if s == nil {
		return net.ErrClosed
	}

	return do(*s)
}
