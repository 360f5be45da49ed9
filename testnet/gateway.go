package testnet

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/overload"
)

// The paths that the gateway serves itself. All others lead to the first node.
const (
	rpcPath     = "/rpc"
	filePath    = "/network.json"
	requestPath = "/testnet/requests"
)

const (
	// gatewayConns bounds all connections, and addressConns those of one address that is not a
	// proxy's. A browser opens six, and a node that catches up some dozens.
	gatewayConns = 1024
	addressConns = 64
	// gatewayBytes bounds the bodies and answers that those hold.
	gatewayBytes = 64 << 20
	// gatewayHeader bounds the header of a request.
	gatewayHeader = 16 << 10
)

// A gateway is the one HTTP port of a public testnet.
type gateway struct {
	*publicAddresses

	peerPorts []string
	listener  net.Listener
	server    *http.Server
	transport *http.Transport
	serving   sync.WaitGroup
}

// newGateway takes the port, and checks that those for peers are free. It answers once serve is called.
func newGateway(ctx context.Context, a *publicAddresses) (*gateway, error) {
	ports, err := a.checkPeerPorts(ctx)
	if err != nil {
		return nil, err
	}

	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", a.listen)
	if err != nil {
		return nil, fmt.Errorf("--public: %w; --port chooses other ports", err)
	}

	g := &gateway{
		publicAddresses: a, peerPorts: ports, listener: listener,
		transport: httpclient.NewTransport(httpclient.Options{IdleConnTimeout: lanReadTime}),
	}
	g.server = &http.Server{
		ReadTimeout: lanReadTime, IdleTimeout: time.Minute, MaxHeaderBytes: gatewayHeader,
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug), // Strangers must not fill the screen.
	}
	return g, nil
}

// serve begins to answer: with the network file, the chain's RPC, the requests to join, and the API at node.
func (g *gateway) serve(node string, file, rpc, requests http.Handler) {
	mux := http.NewServeMux()
	mux.Handle(rpcPath, rpc)
	mux.Handle("POST "+requestPath, requests)
	mux.Handle("GET "+filePath, file)

	// The node applies its limits to the client that the header names.
	rewrite := func(r *httputil.ProxyRequest) {
		client, _ := g.proxies.Client(r.In)
		r.SetURL(&url.URL{Scheme: "http", Host: node})
		r.Out.Header.Set(forwarded.Header, client.String())
		r.Out.Host = r.In.Host
	}
	mux.Handle("/", &httputil.ReverseProxy{Transport: g.transport, ErrorLog: g.server.ErrorLog, Rewrite: rewrite})

	g.server.Handler = mux
	budget := overload.NewBudget(gatewayConns, gatewayBytes)
	limit := overload.AddressLimit{Conns: addressConns, Of: g.clientAt}

	g.serving.Go(func() { _ = budget.Serve(g.server, g.listener, limit) }) // It ends with close.
}

// clientAt returns the client at a remote address, or the zero value for a proxy.
func (g *gateway) clientAt(address net.Addr) netip.Prefix {
	remote, _ := netip.ParseAddrPort(address.String())
	if g.proxies.Has(remote.Addr()) {
		return netip.Prefix{}
	}

	return forwarded.Household(remote.Addr().Unmap())
}

// close ends all connections, and returns when nothing listens any more.
func (g *gateway) close() {
	_ = g.server.Close()   // Nothing can be done about a listener that does not close.
	_ = g.listener.Close() // The server knows it only if it has served.
	g.serving.Wait()
	g.transport.CloseIdleConnections()
}
