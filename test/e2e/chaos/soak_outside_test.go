//go:build linux && soak

package chaos

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpctest"
)

const (
	// slowClients is the number of connections that stall at one node, and slowAddresses that of their addresses.
	slowClients   = 2048
	slowAddresses = 32
	// maxResident is the memory within which the node must stay meanwhile, in bytes.
	maxResident = 512 << 20
)

// proxyEndpoints gives each node of the stopped network an endpoint of its own, whose faults the soak can set.
func (s *soak) proxyEndpoints(t *testing.T) {
	t.Helper()

	for n := range s.w.nodes {
		proxy, err := rpctest.Start(s.w.file.RPC[0])
		if err != nil {
			t.Fatal(err)
		}

		t.Cleanup(func() { _ = proxy.Close() }) // Only its listener can fail to close.

		s.endpoints = append(s.endpoints, proxy)
		s.w.configure(t, n, "chain.rpc", proxy.URL())
	}
}

// lagEndpoints lets all endpoints lag, and one stand still, until the other nodes have settled further heights.
func (s *soak) lagEndpoints(t *testing.T) {
	t.Helper()
	s.w.whole(t, s.w.all())

	var others []int

	stale := s.r.IntN(len(s.endpoints))

	for n, proxy := range s.endpoints {
		lag := time.Duration(s.r.Int64N(int64(time.Second)))
		proxy.Set(rpctest.Faults{AccountLag: lag, Delay: lag / 4, Stale: n == stale})

		if n != stale {
			others = append(others, n)
		}
	}

	s.goesOn(t, others...)

	for _, proxy := range s.endpoints {
		proxy.Set(rpctest.Faults{})
	}

	s.goesOn(t, stale)
	t.Logf("the endpoint of %s has stood still, and the others have lagged", s.w.nodes[stale].Name)
}

// stallClients opens connections to a node that send nothing, a part of a header, or a part of a body. The node must
// go on meanwhile, answer new connections, and stay within its memory.
func (s *soak) stallClients(t *testing.T, node int) {
	t.Helper()

	w := s.w
	name := w.nodes[node].Name
	w.whole(t, w.all())

	upload := "POST /api/intents HTTP/1.1\r\nHost: node\r\nContent-Type: application/json\r\n" +
		"Content-Length: 1000000\r\n\r\n" + strings.Repeat(" ", 900_000)
	beginnings := []string{"", "GET /api/status HTTP/1.1\r\nHost: no", upload[:1000], upload}

	for i := range slowClients {
		dialer := net.Dialer{Timeout: readWait, LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+i%slowAddresses))}}

		conn, err := dialer.DialContext(t.Context(), "tcp", w.nodes[node].API)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()

		// The node may close any of them, or not read it.
		_ = conn.SetWriteDeadline(time.Now().Add(look))
		_, _ = fmt.Fprint(conn, beginnings[s.r.IntN(len(beginnings))])
	}

	eventually(t, 2*askWait, func(ctx context.Context) string { return w.refusal(ctx, node, "/livez") })

	memory := resident(w.pids(t)[name])
	if memory > maxResident {
		t.Errorf("%s: got %d MiB of memory, want at most %d", name, memory>>20, maxResident>>20)
	}

	s.goesOn(t, node)
	t.Logf("%s has gone on among %d slow clients, with %d MiB", name, slowClients, memory>>20)
}
