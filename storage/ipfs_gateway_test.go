package storage

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"
)

// withGateway returns an IPFS node whose gateway has n blocks, and serves them whenever serves returns true. Peers have no head start.
func withGateway(t *testing.T, n int, serves func(*http.Request) bool) (f *IPFS, ids []cid.Cid, data [][]byte) {
	t.Helper()
	byName := map[string][]byte{}
	for i := range n {
		b := bytestring(100+i, 5)
		ids, data, byName[CIDOf(b).String()] = append(ids, CIDOf(b)), append(data, b), b
	}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !serves(r) {
			w.WriteHeader(http.StatusTooManyRequests)
			return
		}
		_, _ = w.Write(byName[path.Base(r.URL.Path)])
	}))
	t.Cleanup(server.Close)

	f = newIPFS(t, newHost(t), func(c *IPFSConfig) { c.Gateways = []string{server.URL} })
	f.gateways.headStart = 0
	return f, ids, data
}

func TestGatewaysAreAskedWhilePeersAreSilent(t *testing.T) {
	ctx, o := testContext(t), FetchOptions{Timeout: time.Hour}
	f, ids, want := withGateway(t, 40, func(*http.Request) bool { return true })
	if _, err := f.Fetch(ctx, ids[0], o); err != nil {
		t.Fatalf("got %v, want the block", err)
	}

	f.gateways.headStart = time.Hour // only the first fetch waits for it
	refusal := errors.New("over the quota")
	if _, err := f.FetchMany(ctx, ids, FetchOptions{Timeout: time.Hour, Admit: func(cid.Cid, int) error { return refusal }}); !errors.Is(err, refusal) {
		t.Errorf("blocks that are not admitted: got %v, want %v", err, refusal)
	}

	admitted := 0
	o.Admit = func(cid.Cid, int) error { admitted++; return nil }
	got, err := f.FetchMany(ctx, ids, o)
	if err != nil || !slices.EqualFunc(got, want, bytes.Equal) || admitted != 39 {
		t.Errorf("got %d blocks, %d of them admitted, %v; want 40 and 39", len(got), admitted, err)
	}
}

func TestABusyGatewayIsAskedAgain(t *testing.T) {
	var requests atomic.Int32
	f, ids, _ := withGateway(t, 1, func(*http.Request) bool { return requests.Add(1) > 1 })
	f.gateways.pause = 0
	if _, err := f.Fetch(testContext(t), ids[0], FetchOptions{Timeout: time.Hour}); err != nil {
		t.Errorf("got %v, want the block", err)
	}
}

func TestASilentGatewayDoesNotDelayPeers(t *testing.T) {
	ctx := testContext(t)
	f, ids, data := withGateway(t, 1, func(r *http.Request) bool { <-r.Context().Done(); return false })
	f.gateways.timeout = time.Hour
	f.gateways.deliveredLast.Store(true)
	h := newHost(t)
	if _, err := newIPFS(t, h, func(*IPFSConfig) {}).Put(ctx, data[0]); err != nil {
		t.Fatal(err)
	}

	_, err := f.Fetch(ctx, ids[0], FetchOptions{Timeout: time.Hour, Peers: []peer.AddrInfo{{ID: h.ID(), Addrs: h.Addrs()}}})
	if last := f.gateways.deliveredLast.Load(); err != nil || last {
		t.Errorf("got %v, a head start for peers: %v; want the block, and the head start back", err, !last)
	}
}

func TestAFetchFromPeersOnlyAsksNoGateway(t *testing.T) {
	f, ids, _ := withGateway(t, 1, func(*http.Request) bool { return true })
	if _, err := f.Fetch(testContext(t), ids[0], FetchOptions{Timeout: time.Millisecond, PeersOnly: true}); !errors.Is(err, ErrNotFound) {
		t.Errorf("got %v, want %v", err, ErrNotFound)
	}
}

func TestGatewayRequestsAreSerialAfterATimeout(t *testing.T) {
	f, ids, _ := withGateway(t, 1, func(*http.Request) bool { return true })
	g := f.gateways
	g.timeout = 0
	if _, err := g.fetch(t.Context(), ids[0]); err == nil || g.parallel() != 1 {
		t.Errorf("got %v and %d requests at once, want a timeout and 1", err, g.parallel())
	}

	g.timeout = time.Hour
	g.observe(g.timeout/2, nil)
	if got := g.parallel(); got != 1 {
		t.Errorf("after a slow answer: got %d requests at once, want 1", got)
	}

	if _, err := g.fetch(t.Context(), ids[0]); err != nil || g.parallel() != gatewayRequests {
		t.Errorf("got %v and %d requests at once, want the block and %d", err, g.parallel(), gatewayRequests)
	}
}
