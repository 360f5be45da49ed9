package p2p

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/pnet"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/transport/quicreuse"
	libp2pwebtransport "github.com/libp2p/go-libp2p/p2p/transport/webtransport"
	"github.com/multiformats/go-multiaddr"
)

// webTransport is libp2p's WebTransport with streams that always end. When a peer reports that a stream's session is gone, the
// library lets readers and writers wait for the session's own end (webtransport-go v0.14.0, handleSessionGoneError). If this
// side resets or closes the stream meanwhile, the session forgets it and never wakes them: a malicious peer could leave one
// blocked goroutine per stream. Therefore a stream that is done gets a deadline in the past, which wakes both.
type webTransport struct {
	transport.Transport
	webTransportExtras
}

// webTransportExtras are the methods that a swarm looks for besides those of transport.Transport.
type webTransportExtras interface {
	io.Closer
	transport.Resolver
	AddCertHashes(a multiaddr.Multiaddr) (multiaddr.Multiaddr, bool)
}

// newWebTransport is a transport constructor; libp2p supplies its parameters.
func newWebTransport(key crypto.PrivKey, psk pnet.PSK, manager *quicreuse.ConnManager, gater connmgr.ConnectionGater, limiter network.ResourceManager) (transport.Transport, error) {
	t, err := libp2pwebtransport.New(key, psk, manager, gater, limiter)
	if err != nil {
		return nil, err
	}
	more, ok := t.(webTransportExtras)
	if !ok {
		return nil, fmt.Errorf("%T lacks methods that a WebTransport must have", t)
	}
	return &webTransport{t, more}, nil
}

func (t *webTransport) Dial(ctx context.Context, a multiaddr.Multiaddr, p peer.ID) (transport.CapableConn, error) {
	c, err := t.Transport.Dial(ctx, a, p)
	if err != nil {
		return nil, err
	}
	return endingConn{c}, nil
}

func (t *webTransport) Listen(a multiaddr.Multiaddr) (transport.Listener, error) {
	l, err := t.Transport.Listen(a)
	if err != nil {
		return nil, err
	}
	return endingListener{l}, nil
}

type endingListener struct{ transport.Listener }

func (l endingListener) Accept() (transport.CapableConn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return endingConn{c}, nil
}

type endingConn struct{ transport.CapableConn }

func (c endingConn) OpenStream(ctx context.Context) (network.MuxedStream, error) {
	s, err := c.CapableConn.OpenStream(ctx)
	if err != nil {
		return nil, err
	}
	return endingStream{s}, nil
}

func (c endingConn) AcceptStream() (network.MuxedStream, error) {
	s, err := c.CapableConn.AcceptStream()
	if err != nil {
		return nil, err
	}
	return endingStream{s}, nil
}

type endingStream struct{ network.MuxedStream }

// The library may still have to write a stream's first bytes when it is reset, and lifts the deadline for that. So a writer is
// woken before the reset. A reader is woken after it, since it should see the reset and not the deadline.

func (s endingStream) Reset() error {
	s.wakeWriter()
	defer s.wakeReader()
	return s.MuxedStream.Reset()
}

func (s endingStream) ResetWithError(code network.StreamErrorCode) error {
	s.wakeWriter()
	defer s.wakeReader()
	return s.MuxedStream.ResetWithError(code)
}

// Close wakes no writer: what was written before is still sent.
func (s endingStream) Close() error {
	defer s.wakeReader()
	return s.MuxedStream.Close()
}

func (s endingStream) CloseRead() error {
	defer s.wakeReader()
	return s.MuxedStream.CloseRead()
}

// These fail only if the stream has ended.
func (s endingStream) wakeWriter() { _ = s.SetWriteDeadline(time.Unix(1, 0)) }
func (s endingStream) wakeReader() { _ = s.SetReadDeadline(time.Unix(1, 0)) }
