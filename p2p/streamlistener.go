package p2p

import (
	"fmt"
	"net"
	"net/netip"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/p2p/net/gostream"
)

// Listen returns the inbound streams of one of the network's protocols as connections. Their remote address is the
// peer's IP address, so that a server can apply its limits per address.
func (h *Host) Listen(name string) (net.Listener, error) {
	l, err := gostream.Listen(h.host, h.protocolID(name))
	if err != nil {
		return nil, fmt.Errorf("listen for %s: %w", name, err)
	}

	return &streamListener{Listener: l, host: h}, nil
}

type streamListener struct {
	net.Listener

	host *Host
}

func (l *streamListener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}

		stream := c.(network.Stream)
		l.host.noteUse(stream.Conn().RemotePeer())

		if ip := ipOf(stream.Conn().RemoteMultiaddr()); ip.IsValid() {
			return newStreamConn(stream, c.LocalAddr(), net.TCPAddrFromAddrPort(netip.AddrPortFrom(ip, 0))), nil
		}

		_ = stream.Reset()
	}
}
