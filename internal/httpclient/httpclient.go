// Package httpclient builds the transports of all HTTP clients, and decides whether a request goes through the proxy of
// HTTPS_PROXY, HTTP_PROXY and NO_PROXY.
package httpclient

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
)

const (
	// proxyTimeout and directTimeout bound the trials of the two routes. Together they are half of the time that a
	// client allows for an answer.
	proxyTimeout  = 3 * time.Second
	directTimeout = 2 * time.Second
	// trialEvery is how often a host without a direct route is tried again, since it may only have been down.
	trialEvery = time.Minute
	// maxHosts bounds the hosts whose routes are remembered. Redirects can name any number.
	maxHosts = 64
)

// A ProxyFunc is the field Proxy of an http.Transport.
type ProxyFunc = func(*http.Request) (*url.URL, error)

// secretParameter matches the query with which RPC providers and webhooks take a key.
var secretParameter = regexp.MustCompile(`(?i)(api.?key|token|secret|password)=`)

// exposesCredentials reports whether a proxy could read credentials in a request.
func exposesCredentials(r *http.Request) bool {
	has := r.URL.User != nil || r.Header.Get("Authorization") != "" || secretParameter.MatchString(r.URL.RawQuery)

	return has && r.URL.Scheme == "http"
}

// isDirectlyReachable reports whether the host of a URL accepts a connection from this machine.
func isDirectlyReachable(ctx context.Context, u *url.URL) bool {
	port := u.Port()
	if port == "" {
		port = u.Scheme // The resolver knows the ports of http and https.
	}

	c, err := (&net.Dialer{Timeout: directTimeout}).DialContext(ctx, "tcp", net.JoinHostPort(u.Hostname(), port))
	if err != nil {
		return false
	}
	defer c.Close()

	return true
}

// Proxy returns http.ProxyFromEnvironment, except that a request with credentials in clear bypasses the proxy if its
// host can be reached directly.
func Proxy() ProxyFunc { return discreet(http.ProxyFromEnvironment, isDirectlyReachable) }

// A trial is the result of an attempt to reach a host directly.
type trial struct {
	isReachable bool
	at          time.Time
}

func discreet(choose ProxyFunc, reaches func(context.Context, *url.URL) bool) ProxyFunc {
	trials, _ := lru.New[string, trial](maxHosts) // It fails only for a size below 1.

	return func(r *http.Request) (*url.URL, error) {
		proxy, err := choose(r)
		if proxy == nil || !exposesCredentials(r) {
			return proxy, err
		}

		last, _ := trials.Get(r.URL.Host)
		if !last.isReachable && time.Since(last.at) >= trialEvery {
			last = trial{isReachable: reaches(context.WithoutCancel(r.Context()), r.URL), at: time.Now()}
			trials.Add(r.URL.Host, last)
		}

		if last.isReachable {
			proxy = nil
		}

		return proxy, nil
	}
}
