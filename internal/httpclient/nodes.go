package httpclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"
)

// A NodeTransport reaches a node through the proxy, or directly if only that works. Credentials never go to the proxy
// in clear.
//
// It finds a node's route with a request of its own, and so never sends its caller's request on both. The caller could
// otherwise take the second failure for proof that a payment was not sent.
type NodeTransport struct {
	direct, proxied *http.Transport
	routes          *lru.Cache[string, *route] // routes is keyed by origin.
}

type route struct {
	found chan struct{} // found is closed once via is set.
	via   *http.Transport
}

// NewNodeTransport adds the route through a proxy to a transport without one.
func NewNodeTransport(direct *http.Transport, proxy ProxyFunc) *NodeTransport {
	proxied := direct.Clone()
	proxied.Proxy = proxy
	proxied.OnProxyConnectResponse = checkTunnel
	routes, _ := lru.New[string, *route](maxHosts) // It fails only for a size below 1.

	return &NodeTransport{direct: direct, proxied: proxied, routes: routes}
}

// notSent marks the error of a request that has not left, which callers recognise by the operation "dial".
func notSent(err error) error { return &net.OpError{Op: "dial", Net: "tcp", Err: err} }

func checkTunnel(_ context.Context, proxy *url.URL, _ *http.Request, answer *http.Response) error {
	if answer.StatusCode == http.StatusOK {
		return nil
	}

	return notSent(refusal(proxy, answer))
}

func refusal(proxy *url.URL, answer *http.Response) error {
	return fmt.Errorf("the proxy %s answers %d %s; check HTTPS_PROXY, HTTP_PROXY and NO_PROXY",
		proxy.Host, answer.StatusCode, http.StatusText(answer.StatusCode))
}

// RoundTrip implements http.RoundTripper.
func (t *NodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	proxy, _ := t.proxied.Proxy(r) // A setting that cannot be used leaves the direct route.
	if proxy == nil {
		return t.direct.RoundTrip(r)
	}

	if exposesCredentials(r) {
		answer, err := t.direct.RoundTrip(r)
		if err != nil {
			return nil, fmt.Errorf("%w; an address with credentials goes through the proxy only with https", err)
		}

		return answer, nil
	}

	origin := &url.URL{Scheme: r.URL.Scheme, Host: r.URL.Host}
	route := t.routeTo(r.Context(), origin)

	select {
	case <-route.found:
	case <-r.Context().Done():
		if r.Body != nil {
			_ = r.Body.Close()
		}

		return nil, notSent(r.Context().Err())
	}

	answer, err := t.send(route.via, proxy, r)
	if err != nil && !errors.Is(err, context.Canceled) {
		t.routes.Remove(origin.String())
	}

	return answer, err
}

// send turns a proxy's own answer into an error, so that the caller asks its next node.
func (t *NodeTransport) send(via *http.Transport, proxy *url.URL, r *http.Request) (*http.Response, error) {
	answer, err := via.RoundTrip(r)
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "proxyconnect" {
		return nil, notSent(fmt.Errorf("the proxy %s does not answer: %w", proxy.Host, op.Err))
	}

	if err == nil && via == t.proxied && r.URL.Scheme == "http" && isProxyFailure(answer) {
		return nil, errors.Join(refusal(proxy, answer), answer.Body.Close())
	}

	return answer, err
}

// isProxyFailure reports whether an answer is a proxy's error page. A node's errors are JSON.
func isProxyFailure(answer *http.Response) bool {
	denied := answer.StatusCode == http.StatusForbidden || answer.StatusCode == http.StatusProxyAuthRequired
	failed := answer.StatusCode >= http.StatusInternalServerError

	return (denied || failed) && !strings.Contains(answer.Header.Get("Content-Type"), "json")
}

// routeTo returns the route to an origin, and begins the search if there is none. The search outlasts a caller that
// gives up, so that the next one has its result.
func (t *NodeTransport) routeTo(ctx context.Context, origin *url.URL) *route {
	fresh := &route{found: make(chan struct{})}
	if known, ok, _ := t.routes.PeekOrAdd(origin.String(), fresh); ok {
		return known
	}

	go func() {
		fresh.via = t.search(context.WithoutCancel(ctx), origin)
		close(fresh.found)
	}()

	return fresh
}

// search prefers the proxy, except for a local address, at which the proxy may know another machine.
func (t *NodeTransport) search(ctx context.Context, origin *url.URL) *http.Transport {
	ip, err := netip.ParseAddr(origin.Hostname())
	isLocal := err == nil && (ip.IsPrivate() || !ip.IsGlobalUnicast())

	if !isLocal && t.proxyReaches(ctx, origin) {
		return t.proxied
	}

	if isDirectlyReachable(ctx, origin) {
		return t.direct
	}

	return t.proxied
}

func (t *NodeTransport) proxyReaches(ctx context.Context, origin *url.URL) bool {
	ctx, cancel := context.WithTimeout(ctx, proxyTimeout)
	defer cancel()

	probe, err := http.NewRequestWithContext(ctx, http.MethodHead, origin.String()+"/livez", nil)
	if err != nil {
		return false
	}

	answer, err := t.proxied.RoundTrip(probe)
	if err != nil {
		return false
	}
	defer answer.Body.Close()

	// With TLS, a 404 is that of the site: its node is below a path. Without, a page is the proxy's own.
	if origin.Scheme == "https" {
		return !isProxyFailure(answer)
	}

	return answer.StatusCode == http.StatusOK && !strings.Contains(answer.Header.Get("Content-Type"), "html")
}

// CloseIdleConnections closes those of both routes.
func (t *NodeTransport) CloseIdleConnections() {
	t.direct.CloseIdleConnections()
	t.proxied.CloseIdleConnections()
}
