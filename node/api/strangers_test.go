package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/internal/overload/overloadtest"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	fewConns  = 8
	blockSize = 1 << 20
	payerIP   = "192.0.2.1"
)

// A crowdedNode is a server with a small budget, and its three listeners.
type crowdedNode struct {
	*Server

	http, peers, admin *overloadtest.Port
}

func newCrowdedNode(t *testing.T, b Backend) crowdedNode {
	t.Helper()

	return crowdedNodeOf(t, b, 5*blockSize/2)
}

func crowdedNodeOf(t *testing.T, b Backend, bytes int) crowdedNode {
	t.Helper()

	block := func(context.Context, cid.Cid) ([]byte, error) { return make([]byte, blockSize), nil }

	s, err := New(Config{Backend: b, Network: testNet, Clock: testClock, Blocks: block, File: []byte("{}")})
	if err != nil {
		t.Fatal(err)
	}

	s.budget = overload.NewBudget(fewConns, bytes)
	n := crowdedNode{s, overloadtest.NewPort(t), overloadtest.NewPort(t), overloadtest.NewPort(t)}

	go func() { _ = s.Serve(t.Context(), n.http) }()
	go func() { _ = s.ServePeers(t.Context(), n.peers) }()
	go func() { _ = ServeAdmin(t.Context(), s, n.admin, s.log) }()

	return n
}

func requestText(method, path string, length int, body string) string {
	return fmt.Sprintf("%s %s HTTP/1.1\r\nHost: node\r\nContent-Length: %d\r\n\r\n%s", method, path, length, body)
}

// stalls returns the beginnings of requests, for all routes, whose clients then neither send nor read.
func stalls(t *testing.T, s *Server) []string {
	t.Helper()

	_, wallet := testWallet(1)
	values := map[string]string{
		"{key}": wallet.String(), "{cid}": knownCID, "{id}": idOf(t, pay(t, 7)).String(), "{height}": "7",
	}
	paths := []string{
		"/", "/wallet", "/metrics", "/openapi.json", "/network.json", "/none", "/api/batches/{cid}?format=car",
		"/api/wallets/{key}/history?format=csv&all=true", "/ipfs/{cid}?format=raw",
	}
	list := []string{"", "GET /api/status HTTP/1.1\r\nHo", "\x16\x03\x01", "PRI * HTTP/2.0\r\n"}

	for path, item := range s.OpenAPI().Paths {
		paths = append(paths, path)

		if item.Post != nil {
			list = append(list, requestText(http.MethodPost, path, 100, "{"))
		}
	}

	for _, path := range paths {
		path = regexp.MustCompile(`\{\w+\}`).ReplaceAllStringFunc(path, func(name string) string {
			if value, ok := values[name]; ok {
				return value
			}

			return "1"
		})
		list = append(list, requestText(http.MethodGet, path, 0, ""), requestText(http.MethodGet, path, 100, "{"))
	}

	return list
}

func TestStalledClientsKeepNoPayerAndNoProbeOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newCrowdedNode(t, newFake(t))
		operator := n.admin.Dial("127.0.0.1", "")
		payment := string(jsonOf(t, pay(t, 7)))

		for i, stall := range stalls(t, n.Server) {
			for name, port := range map[string]*overloadtest.Port{"HTTP": n.http, "the peers": n.peers} {
				for k := range fewConns + 1 {
					port.Dial(fmt.Sprintf("198.18.%d.%d", i, k), stall)
					<-time.After(time.Microsecond)
				}

				payer := fmt.Sprintf("198.19.%d.1", i)
				got := [2]int{
					port.Dial(payer, requestText(http.MethodPost, "/api/intents", len(payment), payment)).Status(),
					n.http.Dial(payer, requestText(http.MethodGet, "/livez", 0, "")).Status(),
				}

				if want := [2]int{http.StatusAccepted, http.StatusOK}; got != want {
					t.Errorf("beside %q through %s: a payment and a probe got %v, want %v", stall, name, got, want)
				}
			}
		}

		if operator.IsClosed() {
			t.Error("the oldest connection, which is the operator's, is closed, want it open")
		}
	})
}

func TestUploadsAndDownloadsOfAllListenersShareTheBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newCrowdedNode(t, newFake(t))
		upload := requestText(http.MethodPost, "/api/intents", MaxBody, strings.Repeat(" ", MaxBody-1))
		download := requestText(http.MethodGet, "/ipfs/"+knownCID+"?format=raw", 0, "")

		var clients []*overloadtest.Client

		for range 2 {
			clients = append(clients, n.peers.Dial(payerIP, upload))

			<-time.After(time.Millisecond)

			clients = append(clients, n.http.Dial(payerIP, download))

			<-time.After(time.Millisecond)
		}

		for i, want := range []bool{true, true, false, false} {
			if got := clients[i].IsClosed(); got != want {
				t.Errorf("client %d is closed: got %t, want %t", i, got, want)
			}
		}
	})
}

// slowNode takes half a minute for its statistics and an approval, and fails if the context ends earlier.
type slowNode struct{ *fake }

func work(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(writeTime / 2):
		return nil
	}
}

func (slowNode) Stats(ctx context.Context) (*wire.Stats, error) { return new(wire.Stats), work(ctx) }

func (slowNode) Approve(ctx context.Context, _ []byte) (*wire.Approved, error) {
	return new(wire.Approved), work(ctx)
}

func (slowNode) BatchCAR(ctx context.Context, _ string, _ io.Writer) error { return work(ctx) }

func TestDownloadsAtWorkStayWithinTheBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := crowdedNodeOf(t, slowNode{newFake(t)}, 2*carBytes)
		request := requestText(http.MethodGet, "/api/batches/"+knownCID+"?format=car", 0, "")

		for range 2 {
			n.http.Dial(payerIP, request)
		}

		if got := n.http.Dial(payerIP, request).Status(); got != http.StatusTooManyRequests {
			t.Errorf("the third download: got %d, want 429", got)
		}
	})
}

func TestProbesAreAnsweredWhileWorkFillsTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newCrowdedNode(t, slowNode{newFake(t)})
		for range 2 * fewConns {
			n.http.Dial(payerIP, requestText(http.MethodGet, "/api/stats", 0, ""))
		}

		for path, want := range map[string]int{"/livez": http.StatusOK, "/api/status": http.StatusTooManyRequests} {
			if got := n.http.Dial(payerIP, requestText(http.MethodGet, path, 0, "")).Status(); got != want {
				t.Errorf("%s: got %d, want %d", path, got, want)
			}
		}
	})
}

func TestTheTimeForABodyEndsWithIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newCrowdedNode(t, slowNode{newFake(t)})

		for length, want := range map[int]int{2: http.StatusAccepted, 3: http.StatusRequestTimeout} {
			request := requestText(http.MethodPost, "/api/members/approvals", length, "{}")
			if got := n.http.Dial(payerIP, request).Status(); got != want {
				t.Errorf("two bytes of %d: got %d, want %d", length, got, want)
			}
		}
	})
}
