package storage

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
)

// hostOfGateway starts a server, and returns its host and port.
func hostOfGateway(t *testing.T, handler http.HandlerFunc) string {
	t.Helper()

	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)

	return server.Listener.Addr().String()
}

func fetchThrough(t *testing.T, address string, id cid.Cid) error {
	t.Helper()

	g, err := newGateways([]string{address}, nil)
	if err != nil {
		return err
	}
	defer g.close()

	g.timeout = time.Hour
	_, err = g.fetch(testContext(t), id)

	return err
}

func TestAGatewayIsAskedAsItsAddressIsWritten(t *testing.T) {
	block := bytestring(1, 5)

	for written, want := range map[string]string{
		"HOST/?token=K":               ": /ipfs/CID?token=K&format=raw",
		"HOST?z=a%2Bb&a=1;2#top":      ": /ipfs/CID?z=a%2Bb&a=1;2&format=raw",
		"HOST?format=car&token=K":     ": /ipfs/CID?token=K&format=raw",
		"me:K@HOST":                   "me:K /ipfs/CID?format=raw",
		"HOST/K%2F1/":                 ": /K%2F1/ipfs/CID?format=raw",
		"HOST/ipfs/?token=K":          ": /ipfs/CID?token=K&format=raw",
		"HOST/K/ipfs":                 ": /K/ipfs/CID?format=raw",
		"HOST/prefix-of-a-proxy/ipfs": ": /prefix-of-a-proxy/ipfs/ipfs/CID?format=raw",
	} {
		host := hostOfGateway(t, func(w http.ResponseWriter, r *http.Request) {
			user, password, _ := r.BasicAuth()
			if user+":"+password+" "+r.RequestURI == strings.Replace(want, "CID", CIDOf(block).String(), 1) {
				_, _ = w.Write(block)
			}
		})
		if err := fetchThrough(t, "http://"+strings.Replace(written, "HOST", host, 1), CIDOf(block)); err != nil {
			t.Errorf("%s: got %v, want a request for %s", written, err, want)
		}
	}
}

func TestAGatewaysKeyReachesNoErrorAndNoOtherHost(t *testing.T) {
	other := hostOfGateway(t, func(_ http.ResponseWriter, r *http.Request) {
		if got := r.Referer(); got != "" {
			t.Errorf("got the referer %s, want none", got)
		}
	})

	hosts := []string{"not a host"}

	for _, answer := range []string{
		"", "HTTP/1.1 401 SECRET is wrong\r\n\r\n", "HTTP/1.1 302 Found\r\nLocation: /%zz?SECRET\r\n\r\n",
		"HTTP/1.1 302 Found\r\nLocation: http://" + other + "\r\n\r\n", "HTTP/1.1 302 Found\r\nLocation: /?SECRET\r\n\r\n",
		"GET /?token=SECRET HTTP/1.1\r\n\r\n", "HTTP/1.1 401 No\r\nbad key SECRET\r\n\r\n",
		"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nbad key SECRET\r\n\r\n",
	} {
		hosts = append(hosts, hostOfGateway(t, func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			fmt.Fprint(conn, answer)
			conn.Close()
		}))
	}

	for _, host := range hosts {
		err := fetchThrough(t, "http://SECRET@"+host+"/SECRET?token=SECRET", CIDOf([]byte("a")))
		if err == nil || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("got %v, want an error without the key", err)
		}
	}
}

func TestAFailedFetchNamesTheCauseOfEachSource(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	var requests atomic.Int32

	wrong := hostOfGateway(t, func(http.ResponseWriter, *http.Request) {})
	refusing := hostOfGateway(t, func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 2 {
			cancel()
		}

		w.WriteHeader(http.StatusForbidden)
	})

	f := newIPFS(t, newHost(t), func(c *IPFSConfig) { c.Gateways = []string{"http://" + refusing, "http://" + wrong} })
	f.gateways.headStart = 0
	f.gateways.pause = 0
	f.gateways.timeout = time.Hour

	block := bytestring(1, 5)
	_, cancelled := f.Fetch(ctx, CIDOf(block), FetchOptions{Timeout: time.Hour})
	_, ended := f.Fetch(t.Context(), CIDOf(block), FetchOptions{Timeout: time.Millisecond})

	want := fmt.Sprintf("gateway %s: 403 Forbidden; gateway %s: %v; no peer is connected", refusing, wrong, ErrBadBlock)
	for _, got := range []error{cancelled, ended} {
		if !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("got %v, want %s", got, want)
		}
	}

	if _, err := f.Put(t.Context(), block); err != nil || f.GatewayMiss(t.Context()) != nil {
		t.Errorf("got %v and %v, want no miss of a stored block", err, f.GatewayMiss(t.Context()))
	}
}

// A handlerTransport answers without a socket, so that a test can run in virtual time.
type handlerTransport http.HandlerFunc

func (h handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h(w, r)

	return w.Result(), nil
}

func TestAFetchObeysRetryAfterUpToItsOwnPause(t *testing.T) {
	f := newIPFS(t, newHost(t), nil)
	block := bytestring(1, 5)

	for header, want := range map[string]time.Duration{
		"2": 2 * time.Second, "0": time.Second, "3600": gatewayPause, "": gatewayPause, "soon": gatewayPause,
		"Sat, 01 Jan 2000 00:00:03 GMT": 3 * time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			var asked []time.Time

			gateway := handlerTransport(func(w http.ResponseWriter, _ *http.Request) {
				if asked = append(asked, time.Now()); len(asked) == 1 {
					w.Header().Set("Retry-After", header)
					w.WriteHeader(http.StatusTooManyRequests)
				}

				_, _ = w.Write(block)
			})

			g, err := newGateways([]string{"http://gateway.invalid"}, &http.Client{Transport: gateway})
			g.headStart = 0

			err = errors.Join(err, f.receive(t.Context(), map[cid.Cid]bool{CIDOf(block): true}, make(chan blocks.Block), g,
				FetchOptions{take: func([]byte) {}}))
			if err != nil || len(asked) != 2 || asked[1].Sub(asked[0]) != want {
				t.Errorf("Retry-After %q: got %v and requests at %v, want two that are %s apart", header, err, asked, want)
			}
		})
	}
}
