package p2p

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/transport/tcpreuse"
	ws "github.com/libp2p/go-libp2p/p2p/transport/websocket"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// anyCertificate lets a host dial through a proxy whose certificate is self-signed. The handshake inside the
// WebSocket authenticates the peer and encrypts the connection, as it does without TLS.
func anyCertificate() ws.Option {
	return ws.WithTLSClientConfig(&tls.Config{InsecureSkipVerify: true})
}

// withoutHTTP2 returns a configuration that offers only HTTP/1.1, or nil for nil. WebSockets need nothing else, and
// without the patch for GO-2026-6617, any client can crash an HTTP/2 server of Go.
func withoutHTTP2(base *tls.Config) *tls.Config {
	if base == nil {
		return nil
	}

	// net/http adds "h2" to the protocols of this configuration, but not to those of the one for a client.
	outer := base.Clone()
	outer.GetConfigForClient = func(hello *tls.ClientHelloInfo) (own *tls.Config, err error) {
		if base.GetConfigForClient != nil {
			if own, err = base.GetConfigForClient(hello); err != nil {
				return nil, err
			}
		}

		own = cmp.Or(own, base).Clone()
		own.NextProtos = append(slices.DeleteFunc(slices.Clone(own.NextProtos), isHTTP), "http/1.1")

		return own, nil
	}

	return outer
}

func isHTTP(protocol string) bool { return protocol == "h2" || protocol == "http/1.1" }

// webSocketTransport is libp2p's WebSocket transport, extended to listen on the port of Config.HTTP.
type webSocketTransport struct {
	*ws.WebsocketTransport

	host      *Host
	upgrader  transport.Upgrader
	resources network.ResourceManager
}

func (h *Host) newWebSocketTransport(
	u transport.Upgrader, resources network.ResourceManager, tcp *tcpreuse.ConnMgr,
) (*webSocketTransport, error) {
	inner, err := ws.New(u, resources, tcp, ws.WithTLSConfig(withoutHTTP2(h.listenerTLS())), anyCertificate())
	if err != nil {
		return nil, err
	}

	return &webSocketTransport{WebsocketTransport: inner, host: h, upgrader: u, resources: resources}, nil
}

// Listen implements transport.Transport.
func (t *webSocketTransport) Listen(a multiaddr.Multiaddr) (transport.Listener, error) {
	if !t.host.cfg.isOnHTTPPort(a) {
		return t.WebsocketTransport.Listen(a)
	}

	ctx, cancel := context.WithCancel(context.Background())
	l := &hijackedListener{host: t.host, address: slices.Clone(a[:2]), closed: ctx.Done(), cancel: cancel}

	// The library cannot be given a listener. It opens a socket, which the upgrader closes and replaces.
	inner, err := ws.New(replacingUpgrader{Upgrader: t.upgrader, listener: l}, t.resources, nil)
	if err != nil {
		return nil, err
	}

	return inner.Listen(multiaddr.StringCast("/ip4/127.0.0.1/tcp/0/ws"))
}

// isOnHTTPPort reports whether a listen address is a plain WebSocket on the socket of the HTTP server.
func (c *Config) isOnHTTPPort(a multiaddr.Multiaddr) bool {
	if !c.HTTP.IsValid() || len(a) != 3 || a[1].Code() != multiaddr.P_TCP || a[2].Code() != multiaddr.P_WS {
		return false
	}

	ip := c.HTTP.Addr().Unmap()

	return a[1].Value() == strconv.Itoa(int(c.HTTP.Port())) && (ip.IsUnspecified() || ip == ipOf(a))
}

// WebSocketHandler returns the function that takes over requests for a WebSocket from the server at Config.HTTP, or
// nil if the host does not listen on that port. A connection counts against the limits of client, which differs from
// the request's remote address behind a proxy.
func (h *Host) WebSocketHandler() func(w http.ResponseWriter, r *http.Request, client netip.Addr) {
	if !slices.ContainsFunc(h.cfg.listen, h.cfg.isOnHTTPPort) {
		return nil
	}

	return h.serveWebSocket
}

func (h *Host) serveWebSocket(w http.ResponseWriter, r *http.Request, client netip.Addr) {
	var request bytes.Buffer

	hop, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || r.ContentLength != 0 || r.Write(&request) != nil {
		http.Error(w, "this is not a valid request for a WebSocket", http.StatusBadRequest)

		return
	}

	// The wallets of a classroom dial at the same moment, and a page cannot tell a refusal from a dead node.
	remote := netip.AddrPortFrom(client, hop.Port())
	if !h.handshakeSlots.inTurn(h.ctx, remote, func(ended func()) { h.takeOver(w, &request, remote, ended) }) {
		endpoint, _ := manet.FromIP(client.AsSlice()) // It is only logged.
		h.refusals.add(RefusedRate, endpoint)

		w.Header().Set("Retry-After", "1")
		http.Error(w, errHandshakes.Error(), http.StatusTooManyRequests)
	}
}

// takeOver passes the connection of a request to the listener, and calls ended when it closes.
func (h *Host) takeOver(w http.ResponseWriter, request io.Reader, remote netip.AddrPort, ended func()) {
	raw, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, "a WebSocket needs HTTP/1.1", http.StatusHTTPVersionNotSupported)
		ended()

		return
	}

	raw = &watchedConn{Conn: raw, closed: ended}

	// The library reads the request again, and answers it.
	conn, err := manet.WrapNetConn(&clientConn{Conn: raw, in: io.MultiReader(request, raw), remote: remote})
	if err != nil {
		_ = raw.Close()

		return
	}

	select {
	case h.hijacked <- conn:
	case <-time.After(handshakeTimeout):
		_ = conn.Close()
	case <-h.ctx.Done():
		_ = conn.Close()
	}
}

// A watchedConn reports when it is closed.
type watchedConn struct {
	net.Conn

	closed func()
}

func (c *watchedConn) Close() error {
	defer c.closed()

	return c.Conn.Close()
}

// A clientConn is a connection whose remote address is that of the actual client.
type clientConn struct {
	net.Conn

	in     io.Reader
	remote netip.AddrPort
}

func (c *clientConn) Read(b []byte) (int, error) { return c.in.Read(b) }
func (c *clientConn) RemoteAddr() net.Addr       { return net.TCPAddrFromAddrPort(c.remote) }

// A replacingUpgrader applies the host's limits to its own listener instead of the one that a transport has opened.
type replacingUpgrader struct {
	transport.Upgrader

	listener manet.Listener
}

func (u replacingUpgrader) GateMaListener(opened manet.Listener) transport.GatedMaListener {
	_ = opened.Close() // It has accepted nothing.

	return u.Upgrader.GateMaListener(u.listener)
}

// A hijackedListener accepts the connections that serveWebSocket has taken over.
type hijackedListener struct {
	host    *Host
	address multiaddr.Multiaddr
	closed  <-chan struct{}
	cancel  context.CancelFunc
}

func (l *hijackedListener) Accept() (manet.Conn, error) {
	select {
	case c := <-l.host.hijacked:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *hijackedListener) Close() error {
	l.cancel()

	return nil
}

func (l *hijackedListener) Addr() net.Addr                 { return net.TCPAddrFromAddrPort(l.host.cfg.HTTP) }
func (l *hijackedListener) Multiaddr() multiaddr.Multiaddr { return l.address }
