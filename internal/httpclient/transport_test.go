package httpclient

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/internal/memnet"
)

// A router drops what is written to the connections that it had before it last forgot them.
type router struct {
	network memnet.Network
	to      string
	era     atomic.Int32
	dials   atomic.Int32
}

type routedConn struct {
	net.Conn

	router *router
	era    int32
}

func (c routedConn) Write(b []byte) (int, error) {
	if c.era != c.router.era.Load() {
		return len(b), nil
	}

	return c.Conn.Write(b)
}

func (r *router) dial(ctx context.Context, kind, _ string) (net.Conn, error) {
	r.dials.Add(1)

	conn, err := r.network.Dialer(0)(ctx, kind, r.to)

	return routedConn{Conn: conn, router: r, era: r.era.Load()}, err
}

// behindRouter runs a test in virtual time, with a server of HTTP/2 that takes a minute for the path /slow.
func behindRouter(t *testing.T, test func(*testing.T, *router, *http.Transport)) {
	synctest.Test(t, func(t *testing.T) {
		r := new(router)

		listener, err := r.network.Listen(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}

		r.to = listener.Addr().String()
		handler := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/slow" {
				time.Sleep(time.Minute)
			}
		})

		server := &httptest.Server{Listener: listener, EnableHTTP2: true, Config: &http.Server{Handler: handler}}
		server.StartTLS()

		defer server.Close()

		transport := NewTransport(Options{DialContext: r.dial})
		transport.TLSClientConfig = server.Client().Transport.(*http.Transport).TLSClientConfig.Clone()

		test(t, r, transport)
	})
}

func wantHTTP2(t *testing.T, client *http.Client, path string) {
	t.Helper()

	answer, err := client.Get("https://example.com" + path)
	if err != nil {
		t.Fatalf("got %v, want an answer", err)
	}
	defer answer.Body.Close()

	if answer.ProtoMajor != 2 {
		t.Fatalf("got %s, want HTTP/2", answer.Proto)
	}
}

func TestAForgottenConnectionIsReplaced(t *testing.T) {
	noProxy := func(*http.Request) (*url.URL, error) { return nil, nil }

	for name, wrap := range map[string]func(*http.Transport) http.RoundTripper{
		"by itself":           func(t *http.Transport) http.RoundTripper { return t },
		"to a node, directly": func(t *http.Transport) http.RoundTripper { return NewNodeTransport(t, noProxy) },
		"to a node, by proxy": func(t *http.Transport) http.RoundTripper { return NewNodeTransport(t, noProxy).proxied },
	} {
		t.Run(name, func(t *testing.T) {
			behindRouter(t, func(t *testing.T, r *router, transport *http.Transport) {
				client := &http.Client{Transport: wrap(transport), Timeout: 7 * time.Second}
				defer client.CloseIdleConnections()

				wantHTTP2(t, client, "/")
				r.era.Add(1)

				for range 3 {
					if _, err := client.Get("https://example.com"); err == nil {
						t.Fatal("got an answer, want none on the forgotten connection")
					}
				}

				wantHTTP2(t, client, "/")
			})
		})
	}
}

func TestASlowAnswerKeepsItsConnection(t *testing.T) {
	behindRouter(t, func(t *testing.T, r *router, transport *http.Transport) {
		defer transport.CloseIdleConnections()

		wantHTTP2(t, &http.Client{Transport: transport}, "/slow")

		if got := r.dials.Load(); got != 1 {
			t.Errorf("got %d connections, want 1", got)
		}
	})
}
