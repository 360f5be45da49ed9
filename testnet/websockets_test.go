package testnet

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/config"
)

func TestAPublicTestnetsWebSocketIsAtItsURL(t *testing.T) {
	for host, want := range map[string]string{
		"203.0.113.7":               "/ip4/203.0.113.7/tcp/8900/ws",
		"2001:db8::1":               "/ip6/2001:db8::1/tcp/8900/ws",
		"http://play.example":       "/dns/play.example/tcp/80/ws /dns/play.example/tcp/443/tls/ws",
		"https://play.example":      "/dns/play.example/tcp/443/tls/ws",
		"https://play.example:8443": "/dns/play.example/tcp/8443/tls/ws",
	} {
		if a, err := (&Public{Host: host}).addresses(1); err != nil || strings.Join(a.webSockets(), " ") != want {
			t.Errorf("%s: got %+v, %v, want %s", host, a, err, want)
		}
	}
}

func TestAnEarlierTestnetGainsWebSockets(t *testing.T) {
	home := t.TempDir()

	s, err := prepare(t.Context(), home, Model, 2, 1)
	if err != nil {
		t.Fatal(err)
	}

	members, wallets, err := makeKeys(home, s)
	if err != nil {
		t.Fatal(err)
	}

	chain := ground{cluster: intent.Hash{1}, code: intent.Hash{2}, program: intent.Key{3}, gap: 1}

	f, err := makeNetwork(home, s, members, wallets, chain, time.Unix(1_800_000_000, 0))
	if err != nil || len(f.Bootstrap) != 4 {
		t.Fatalf("got %+v, %v, want a new file with two addresses for each member", f, err)
	}

	// The oldest testnets have no port for WebSockets either.
	oldest := &s.Nodes[1]
	oldest.WebSocket = 0
	want := append(slices.Clone(f.Bootstrap[:3]), oldest.apiWebSocket()+"/p2p/"+oldest.Peer)
	f.Bootstrap = f.Bootstrap[:2]
	r := &running{home: home, settings: s, file: f}
	settings := []byte("[p2p]\nlisten = ['/ip4/127.0.0.1/tcp/1']\n")

	err = os.WriteFile(filepath.Join(r.nodeHome(oldest), "config.toml"), settings, 0o600)
	if err := errors.Join(err, r.listWebSockets(), r.listWebSockets()); err != nil {
		t.Fatal(err)
	}

	if got, err := loadNetwork(home); err != nil || got.Hash() != f.Hash() || !slices.Equal(got.Bootstrap, want) {
		t.Errorf("got %+v, %v, want the same network with %q", got, err, want)
	}

	if err := errors.Join(r.completeSettings(), r.completeSettings()); err != nil {
		t.Fatal(err)
	}

	for n, wantOnePort := range []bool{false, true} {
		c, err := config.Load(config.Sources{Flags: map[string]any{"home": r.nodeHome(&s.Nodes[n])}})
		if err != nil {
			t.Fatal(err)
		}

		if !c.P2P.Wallets || c.P2P.OnePort != wantOnePort {
			t.Errorf("node %d: got %+v, want wallets, and one_port = %t", n, c.P2P, wantOnePort)
		}

		if got := c.History.Size; got != historySize {
			t.Errorf("node %d: got history.size %q, want %q", n, got, historySize)
		}
	}
}
