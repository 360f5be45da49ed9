package api

import (
	"context"
	"net"
	"net/http"
	"strings"

	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/node/api/internal/problem"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// maxPeerRequests bounds the open requests of all peers. It is half of the streams that strangers share, so that
	// observers keep the other half.
	maxPeerRequests = 128
	// maxAddressRequests bounds those of one address. A wallet opens at most six.
	maxAddressRequests = 16
	// peerHost replaces the host that a peer names, so that it cannot claim to be on this machine.
	peerHost = "peer.invalid"
)

// walletRoutes returns the routes that peers may call. A new route is closed to them until it is listed here.
func walletRoutes() []string {
	return []string{
		"POST /api/intents", "GET /api/intents/{id}", "GET /api/intents/{id}/events", "GET /api/user/nonce",
		"GET /network.json", "GET /api/network", "GET /api/status", "GET /api/events",
		"GET /api/wallets/{key}", "GET /api/wallets/{key}/history",
		"GET /api/rounds/{height}", "GET /api/rounds/{height}/proof/{id}", "GET /api/rounds/{height}/chunks",
		"GET /api/rounds/{height}/wallets/{key}", "GET /api/batches/{cid}",
		"GET /api/asks", "GET /api/items/{item}", "GET /api/items/{issuer}/{name}",
	}
}

type peerKey struct{}

// fromPeer reports whether the request of a context arrived on a libp2p stream.
func fromPeer(ctx context.Context) bool { return ctx.Value(peerKey{}) != nil }

// ServePeers serves the wallets' routes until ctx ends. The listener's connections are libp2p streams, and each
// carries one request.
func (s *Server) ServePeers(ctx context.Context, l net.Listener) error {
	h := newHTTPServer(s.peerHandler(), writeTime, s.log)
	h.SetKeepAlivesEnabled(false)
	h.RegisterOnShutdown(s.CloseStreams)

	return runServer(ctx, h, bounded(l, maxPeerRequests, maxAddressRequests, s.log))
}

// peerHandler passes on the wallets' routes, without anything by which a request could claim privileges.
func (s *Server) peerHandler() http.Handler {
	mux := http.NewServeMux()
	for _, route := range walletRoutes() {
		mux.Handle(route, s)
	}

	mux.Handle("/", s.guard(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		problem.Write(w, forbidden("a node does not serve this path to peers", "Use a node's HTTP address."))
	})))

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(context.WithValue(r.Context(), peerKey{}, true))
		r.Host = peerHost
		r.Header.Del(forwarded.Header)
		r.Header.Del("Authorization")

		mux.ServeHTTP(w, r)
	})
}

// longRequests returns the counter of a request that stays open: overHTTP, or the one that all peers share.
func (s *Server) longRequests(ctx context.Context, overHTTP *counter) *counter {
	if fromPeer(ctx) {
		return &s.peerWaits
	}

	return overHTTP
}

// status is GET /api/status. Peers learn nothing of the operator's earnings and disk.
func (s *Server) status(ctx context.Context, _ *none) (*Status, error) {
	whole, err := s.backend.Status(ctx)
	if err != nil || !fromPeer(ctx) {
		return whole, err
	}

	public := *whole
	public.Settling = nil
	public.History = wire.StatusHistory{First: whole.History.First, Archive: whole.History.Archive}

	return &public, nil
}

// isOperatorEvent reports whether an event is about the node itself, and so is not sent to peers.
func isOperatorEvent(kind EventKind) bool { return kind == wire.EventPeer || kind == wire.EventHealth }

// routeOrUpgrade passes a request for a WebSocket at the root path to libp2p, and routes any other.
func (s *Server) routeOrUpgrade(w http.ResponseWriter, r *http.Request) {
	if s.webSocket == nil || r.URL.Path != "/" || !strings.EqualFold(r.Header.Get("Upgrade"), "websocket") {
		s.route(w, r)

		return
	}

	client, _ := s.limits.proxies.Client(r)
	s.webSocket(w, r, client)
}
