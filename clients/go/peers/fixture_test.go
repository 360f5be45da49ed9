package peers

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
)

// The keys 1 to 4 are those of the members in the vectors' network.
const stranger = 9

func key(seed byte) ed25519.PrivateKey { return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, 32)) }
func public(seed byte) intent.Key      { return intent.Key(key(seed)[32:]) }

func check(t testing.TB, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)

	return ctx
}

func fileWith(t testing.TB, bootstrap ...string) *network.File {
	t.Helper()

	var vector struct{ File *network.File }

	text, err := os.ReadFile("../../../docs/spec/vectors/network.json")
	check(t, err)
	check(t, json.Unmarshal(text, &vector))

	vector.File.Bootstrap = bootstrap

	return vector.File
}

// A testNode is a node's libp2p host, with its gossip.
type testNode struct {
	*p2p.Host

	address string
	topic   *p2p.Topic
}

// startNode starts a host that serves api to wallets. Without one, it is like a node without p2p.wallets.
func startNode(t *testing.T, seed byte, api http.HandlerFunc) *testNode {
	t.Helper()

	config := p2p.Config{Key: key(seed), Prefix: fileWith(t).Prefix(), Listen: []string{"/ip4/127.0.0.1/tcp/0"}}
	h, err := p2p.New(t.Context(), config)
	check(t, err)
	t.Cleanup(func() { h.Close() })

	if api != nil {
		streams, err := h.Listen("api/1")
		check(t, err)

		server := &http.Server{Handler: api}
		t.Cleanup(func() { server.Close() })

		go server.Serve(streams)
	}

	topic, err := h.Join("intents/1", p2p.TopicConfig{Inline: true})
	check(t, err)

	return &testNode{Host: h, address: h.Addrs()[0], topic: topic}
}

func answering(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { http.Error(w, body, status) }
}

func connectTo(t *testing.T, bootstrap ...string) *Peers {
	t.Helper()

	p, err := Connect(testContext(t), fileWith(t, bootstrap...))
	check(t, err)
	t.Cleanup(func() { p.Close() })

	return p
}

func payment(t testing.TB, nonce uint64) *intent.Signed {
	t.Helper()

	net := fileWith(t).Intents()
	b := draft.Builder{From: public(7), Signer: public(7), Nonce: nonce, Now: time.Unix(1_800_000_000, 0)}
	made, err := b.Pay(net, "1", "USDC", public(8).String())
	check(t, err)

	signed, err := intent.Sign(key(7), net, *made)
	check(t, err)

	return signed
}
