package p2p

import (
	"errors"
	"io"
	"testing"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
)

// A connection that closes loses what the peer has not read, and its operator would not learn why it is refused.
func TestAnIncompatiblePeerCanReadTheHandshakeBeforeItIsDisconnected(t *testing.T) {
	ctx := testContext(t)
	a := newHost(t, "a", nil)
	events, stop := a.Events(64)
	defer stop()

	later, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"))
	check(t, err)
	defer later.Close()

	hello := handshake{Network: a.cfg.Prefix, Agent: "later", Versions: Versions{2, 3}}
	read := make(chan error, 1)
	later.SetStreamHandler(HandshakeProtocol, func(s network.Stream) {
		defer s.Close()

		err := writeFrame(s, hello.encode(), maxHandshake)
		if err == nil {
			_, err = io.ReadAll(s)
		}
		if err == nil {
			err = (<-ping.Ping(network.WithNoDial(ctx, "test"), later, a.ID())).Error
		}
		if err == nil && a.gater.banned(later.ID()) == "" {
			err = errors.New("no ban yet")
		}
		read <- err
	})

	check(t, a.Connect(ctx, peer.AddrInfo{ID: later.ID(), Addrs: later.Addrs()}))
	await(t, ctx, events, PeerIncompatible, later.ID())
	if err := <-read; err != nil {
		t.Errorf("got %v while the peer read the handshake, want its end, a ban and a connection that works", err)
	}
	await(t, ctx, events, PeerDisconnected, later.ID())
}
