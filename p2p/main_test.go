package p2p

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"log/slog"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m,
		// One process-wide goroutine that folds byte counters; the library starts it once and never stops it.
		goleak.IgnoreTopFunction("github.com/libp2p/go-flow-metrics.(*sweeper).runActive"),
		goleak.IgnoreTopFunction("github.com/libp2p/go-flow-metrics.(*sweeper).run"),
		// A search for a router that maps ports ends after five seconds, whatever the host does.
		goleak.IgnoreAnyFunction("github.com/koron/go-ssdp.Search"),
		goleak.IgnoreAnyFunction("github.com/caddyserver/certmagic.(*Cache).maintainAssets"), // p2p-forge does not stop it
		goleak.IgnoreTopFunction("github.com/caddyserver/certmagic.(*Cache).maintainAssets.func2"),
	)
}

const (
	testTime   = 60 * time.Second // nothing here should take a tenth of it
	testPrefix = "/paradox/test/0011223344556677"
)

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), testTime)
	t.Cleanup(cancel)
	return ctx
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func testKey(seed string) ed25519.PrivateKey {
	sum := sha256.Sum256([]byte(seed))
	return ed25519.NewKeyFromSeed(sum[:])
}

func testConfig(name string) Config {
	return Config{
		Key: testKey(name), Prefix: testPrefix, Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Agent: "paradox/test " + name,
		Logger: slog.New(slog.DiscardHandler),
	}
}

func newHost(t *testing.T, name string, change func(*Config)) *Host {
	t.Helper()
	c := testConfig(name)
	c.Key = testKey(t.Name() + name) // A host of another test must not answer for this one at a reused port.

	if change != nil {
		change(&c)
	}
	h, err := New(context.Background(), c)
	check(t, err)
	t.Cleanup(func() { check(t, h.Close()) })
	return h
}

// connect dials b from a, and waits until each knows the other as a node.
func connect(t *testing.T, ctx context.Context, a, b *Host) {
	t.Helper()
	check(t, a.Connect(ctx, b.Info()))
	awaitNode(t, ctx, a, b.ID())
	awaitNode(t, ctx, b, a.ID())
}

// awaitNode waits until h knows p as a node. The event alone would not do: there is none if the DHT has introduced the two before, or if a new
// connection opens before h has seen the old one close.
func awaitNode(t *testing.T, ctx context.Context, h *Host, p peer.ID) {
	t.Helper()
	events, stop := h.Events(64)
	defer stop()
	if !h.peers.isNode(p) {
		await(t, ctx, events, PeerReady, p)
	}
}

// await reads events until the wanted one.
func await(t *testing.T, ctx context.Context, ch <-chan Event, kind EventKind, p peer.ID) Event {
	t.Helper()
	for {
		select {
		case e, ok := <-ch:
			if !ok {
				t.Fatalf("the host closed, want %v of %s first", kind, p)
			}
			if e.Kind == kind && e.Peer == p {
				return e
			}
		case <-ctx.Done():
			t.Fatalf("got no %v of %s, want one", kind, p)
		}
	}
}
