package testnet

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/config"
)

// A testnet whose ports other programs have taken meanwhile goes on with new ones, and remains the same network.
func TestATakenPortIsDrawnAnew(t *testing.T) {
	home := t.TempDir()
	s, err := prepare(t.Context(), home, Model, 2, 0)
	if err != nil {
		t.Fatal(err)
	}
	members, wallets, err := makeKeys(home, s)
	if err != nil {
		t.Fatal(err)
	}
	founded, err := makeNetwork(home, s, members, wallets, ground{cluster: intent.Hash{1}, code: intent.Hash{2}, program: intent.Key{3}, gap: 1}, time.Unix(1_800_000_000, 0))
	if err != nil {
		t.Fatal(err)
	}

	was := *s
	was.Nodes = append([]nodeRecord(nil), s.Nodes...)
	for _, address := range []string{s.RPC, s.Nodes[0].API, loopback(s.Nodes[1].P2P), loopback(s.Nodes[1].WebSocket)} {
		l, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
	}

	var said []string
	say := func(format string, args ...any) { said = append(said, fmt.Sprintf(format, args...)) }
	if err := s.leaveTakenPorts(t.Context(), home, say); err != nil {
		t.Fatal(err)
	}
	if s.RPC == was.RPC || s.Nodes[0].API == was.Nodes[0].API || s.Nodes[1].P2P == was.Nodes[1].P2P || s.Nodes[1].WebSocket == was.Nodes[1].WebSocket {
		t.Errorf("got the ports %+v, want others than the taken ones of %+v", s, was)
	}
	if s.Nodes[1].API != was.Nodes[1].API || s.Nodes[0].P2P != was.Nodes[0].P2P {
		t.Errorf("got the ports %+v, want the free ones of %+v to stay", s, was)
	}
	if len(said) != 4 || !strings.Contains(said[1], "the API of member1 moves to") {
		t.Errorf("said %q, want a line for each of four ports", said)
	}

	f, err := loadNetwork(home)
	if err != nil || f.Hash() != founded.Hash() || f.RPC[0] != "http://"+s.RPC || f.Bootstrap[1] != s.Nodes[1].addr() {
		t.Errorf("got the network file %+v, %v, want the same network with the new ports", f, err)
	}
	for n := range s.Nodes {
		c, err := config.Load(config.Sources{Flags: map[string]any{"home": filepath.Join(home, nodeDir, s.Nodes[n].Name)}})
		p2p, ws := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", s.Nodes[n].P2P), fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/ws", s.Nodes[n].WebSocket)
		if err != nil || c.API.Listen != s.Nodes[n].API || !slices.Contains(c.P2P.Listen, p2p) || !slices.Contains(c.P2P.Listen, ws) {
			t.Errorf("%s listens at %+v, %v, want %+v", s.Nodes[n].Name, c, err, s.Nodes[n])
		}
	}
}

// TestAPortThatIsStillClosingStays: a testnet that starts right after its launcher was killed finds its ports taken by its own nodes, which are ending.
// It keeps them, because wallets know them.
func TestAPortThatIsStillClosingStays(t *testing.T) {
	home := t.TempDir()
	s, err := prepare(t.Context(), home, Model, 1, 0)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", s.Nodes[0].API)
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(endingWait/20, func() { l.Close() })

	want := s.Nodes[0].API
	say := func(format string, args ...any) { t.Errorf("said %q, want nothing", fmt.Sprintf(format, args...)) }
	if err := s.leaveTakenPorts(t.Context(), home, say); err != nil || s.Nodes[0].API != want {
		t.Errorf("got the API at %s, %v, want it to stay at %s", s.Nodes[0].API, err, want)
	}
}

// TestTheWaitForAPortEnds: what closes too late is another program.
func TestTheWaitForAPortEnds(t *testing.T) {
	for _, c := range []struct {
		closes time.Duration
		want   bool
	}{{0, true}, {endingWait / 2, true}, {2 * endingWait, false}} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), endingWait)
			defer cancel()
			got := becomesTrue(ctx, func() bool { return time.Since(began) >= c.closes })
			if waited := time.Since(began); got != c.want || waited > endingWait {
				t.Errorf("a port that closes after %s: got %t after %s, want %t within %s", c.closes, got, waited, c.want, endingWait)
			}
		})
	}
}

// Two testnets that start at the same time have drawn their ports before either listens.
func TestAPortIsNotDrawnTwice(t *testing.T) {
	ports, err := FreePorts(t.Context(), 3)
	if err != nil {
		t.Fatal(err)
	}

	for _, port := range ports {
		if claim(t.Context(), port) {
			t.Errorf("port %d: got it again, want it kept for the first caller", port)
		}

		if !isFree(t.Context(), port) || !isFree(t.Context(), port+1) {
			t.Errorf("port %d or the one above is taken, want both free for the caller", port)
		}
	}
}
