package httpclient

import (
	"context"
	"net"
	"net/http"
	"time"
)

// All requests to a host share one HTTP/2 connection, and a request that times out does not close it. If a router
// forgets that connection, only a ping finds out before the kernel does, which takes a quarter of an hour.
const (
	// pingAfter is how long a connection can be silent before it gets a ping.
	pingAfter = 10 * time.Second
	// pingTimeout is how long the answer may take before the connection is closed.
	pingTimeout = 10 * time.Second
)

// The timeouts of a request that is made once are those of http.DefaultTransport.
const (
	onceDialTimeout      = 30 * time.Second
	onceHandshakeTimeout = 10 * time.Second
)

// Options has what differs between transports. Each field is that of an http.Transport, with the same default: in
// particular, there is no proxy unless one is named.
type Options struct {
	Proxy       ProxyFunc
	DialContext func(ctx context.Context, network, address string) (net.Conn, error)

	DisableKeepAlives                                  bool
	MaxIdleConns, MaxIdleConnsPerHost, MaxConnsPerHost int
	MaxResponseHeaderBytes                             int64

	IdleConnTimeout, TLSHandshakeTimeout, ResponseHeaderTimeout time.Duration
}

// NewTransport returns a transport that replaces an HTTP/2 connection once it answers no pings. The caller closes its
// idle connections.
func NewTransport(o Options) *http.Transport {
	return &http.Transport{
		Proxy:                  o.Proxy,
		DialContext:            o.DialContext,
		DisableKeepAlives:      o.DisableKeepAlives,
		MaxIdleConns:           o.MaxIdleConns,
		MaxIdleConnsPerHost:    o.MaxIdleConnsPerHost,
		MaxConnsPerHost:        o.MaxConnsPerHost,
		MaxResponseHeaderBytes: o.MaxResponseHeaderBytes,
		IdleConnTimeout:        o.IdleConnTimeout,
		TLSHandshakeTimeout:    o.TLSHandshakeTimeout,
		ResponseHeaderTimeout:  o.ResponseHeaderTimeout,

		ForceAttemptHTTP2: true,
		HTTP2:             &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTimeout},
	}
}

// Once returns a transport for rare requests. It keeps no connection, so nothing has to be closed.
func Once(proxy ProxyFunc) *http.Transport {
	return NewTransport(Options{
		Proxy: proxy, DialContext: (&net.Dialer{Timeout: onceDialTimeout}).DialContext,
		TLSHandshakeTimeout: onceHandshakeTimeout, DisableKeepAlives: true,
	})
}

// Do makes a single request by the routes of [Proxy], and follows redirects.
func Do(r *http.Request) (*http.Response, error) {
	return (&http.Client{Transport: Once(Proxy()), CheckRedirect: NoReferer}).Do(r)
}
