package api

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

// askAsPeer sends a request from an address, which claims to be the operator's and to come through a proxy.
func askAsPeer(h http.Handler, method, path, from string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "http://localhost"+path, nil)
	r.RemoteAddr = from + ":0"
	r.Header.Set("X-Forwarded-For", "198.51.100.1")

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)

	return w
}

func TestPeersGetOnlyTheWalletsRoutes(t *testing.T) {
	s := behindProxy(t, "")
	routes := []string{"GET /", "GET /metrics", "GET /wallet", "GET /network.json", "POST /api/faucet"}

	for path, item := range s.OpenAPI().Paths {
		if item.Get != nil {
			routes = append(routes, "GET "+path)
		}

		if item.Post != nil {
			routes = append(routes, "POST "+path)
		}
	}

	for _, route := range routes {
		method, path, _ := strings.Cut(route, " ")
		got := askAsPeer(s.peerHandler(), method, path+"?wallet=x", "127.0.0.1").Code

		if want := !slices.Contains(walletRoutes(), route); (got == http.StatusForbidden) != want {
			t.Errorf("%s: got %d, want it forbidden: %t", route, got, want)
		}
	}

	for _, route := range walletRoutes() {
		if !slices.Contains(routes, route) {
			t.Errorf("%s is open to peers, want only routes of the API", route)
		}
	}
}

func TestAPeerHasTheLimitsOfItsAddress(t *testing.T) {
	for from, want := range map[string]int{"192.0.2.1": clientRequestBurst, "127.0.0.1": neighbourRequestBurst} {
		h := behindProxy(t, "").peerHandler()
		served := 0

		for range want + 10 {
			if askAsPeer(h, http.MethodOptions, "/", from).Code != http.StatusTooManyRequests {
				served++
			}
		}

		if served != want {
			t.Errorf("%s: got %d requests served, want %d", from, served, want)
		}
	}
}

// earningNode is a member that has landed settlements.
type earningNode struct{ *fake }

func (earningNode) Status(context.Context) (*wire.Status, error) {
	return &wire.Status{Settling: &wire.StatusSettling{}, History: wire.StatusHistory{Used: 4711}}, nil
}

func TestAPeerLearnsNothingOfTheOperator(t *testing.T) {
	s, _ := serve(t, earningNode{newFake(t)}, 0)
	_, wallet := testWallet(1)

	for secret, path := range map[string]string{
		"settling": "/api/status", "4711": "/api/status", "sign_in": "/api/user/nonce?wallet=" + wallet.String(),
	} {
		if got := askAsPeer(s, http.MethodGet, path, "127.0.0.1").Body.String(); !strings.Contains(got, secret) {
			t.Errorf("over HTTP: got %s, want %s in it", got, secret)
		}

		got := askAsPeer(s.peerHandler(), http.MethodGet, path, "127.0.0.1")
		if got.Code != http.StatusOK || strings.Contains(got.Body.String(), secret) {
			t.Errorf("as a peer: got %d %s, want 200 without %s", got.Code, got.Body, secret)
		}
	}
}

func TestAPeerGetsNoEventsAboutTheNode(t *testing.T) {
	f := newFake(t)
	s, _ := serve(t, f, 0)
	server := httptest.NewServer(s.peerHandler())
	t.Cleanup(server.Close)

	answer, err := http.Get(server.URL + pathEvents)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()

	for _, kind := range []wire.EventKind{wire.EventPeer, wire.EventHealth, wire.EventPool} {
		f.publish(wire.Event{Kind: kind})
	}

	got := ""
	for lines := bufio.NewScanner(answer.Body); !strings.HasPrefix(got, "event:") && lines.Scan(); {
		got = lines.Text()
	}

	if want := "event: pool"; got != want {
		t.Errorf("got %q first, want %q", got, want)
	}
}

func TestEventStreamsLeaveAnAddressItsOtherRequests(t *testing.T) {
	s := behindProxy(t, "")
	for range maxAddressWaits {
		s.peerWaits.enterAs(peerAt("192.0.2.1:0", nil))
	}

	for path, want := range map[string]int{pathEvents: http.StatusServiceUnavailable, "/api/status": http.StatusOK} {
		if got := askAsPeer(s.peerHandler(), http.MethodGet, path, "192.0.2.1").Code; got != want {
			t.Errorf("%s: got %d, want %d", path, got, want)
		}
	}
}

func TestAWebSocketsClientIsNamedOnlyByATrustedProxy(t *testing.T) {
	s := behindProxy(t, "")
	s.webSocket = func(w http.ResponseWriter, _ *http.Request, client netip.Addr) { fmt.Fprint(w, client) }

	upgrading := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Upgrade", "WebSocket")
		s.ServeHTTP(w, r)
	})

	for from, want := range map[string]string{"203.0.113.1": "198.51.100.1", "192.0.2.1": "192.0.2.1"} {
		for range clientRequestBurst { // The requests of an address do not keep it from dialling.
			askAsPeer(s, http.MethodOptions, "/", from)
		}

		if got := askAsPeer(upgrading, http.MethodGet, "/", from).Body.String(); got != want {
			t.Errorf("from %s: got the client %.40q, want %s", from, got, want)
		}
	}
}
