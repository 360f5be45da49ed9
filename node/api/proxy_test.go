package api

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// behindProxy returns a server that trusts a proxy on this machine and a public one.
func behindProxy(t *testing.T, faucet string) *Server {
	t.Helper()
	proxies := []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32"), netip.MustParsePrefix("203.0.113.1/32")}
	s, err := New(Config{Backend: newFake(t), Network: testNet, Clock: testClock, Proxies: proxies, Faucet: faucet})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// forward sends a request from a peer with an X-Forwarded-For header.
func forward(s *Server, method, path, peer, client string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, strings.NewReader(`{}`))
	r.RemoteAddr = peer + ":9"
	r.Header.Set("X-Forwarded-For", client)

	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	return w
}

func TestLimitsPerClientHoldBehindATrustedProxy(t *testing.T) {
	for name, c := range map[string]struct{ peer, header string }{
		"a client of the proxy":        {"127.0.0.1", "192.0.2.1%.0s"},
		"a client in a private range":  {"127.0.0.1", "10.0.0.1%.0s"},
		"a client of a public proxy":   {"203.0.113.1", "192.0.2.1%.0s"},
		"forged entries":               {"127.0.0.1", "198.51.100.%s, 192.0.2.1"},
		"a forged loopback":            {"127.0.0.1", "127.0.0.1, 192.0.2.1%.0s"},
		"a peer that is not the proxy": {"192.0.2.1", "198.51.100.%s"},
	} {
		s := behindProxy(t, "")

		served := 0
		for i := range clientRequestBurst + 10 {
			if forward(s, http.MethodOptions, "/", c.peer, fmt.Sprintf(c.header, fmt.Sprint(i))).Code == http.StatusNoContent {
				served++
			}
		}

		if served != clientRequestBurst {
			t.Errorf("%s: got %d requests served, want %d", name, served, clientRequestBurst)
		}
		if got := forward(s, http.MethodOptions, "/", "203.0.113.1", "192.0.2.2").Code; got != http.StatusNoContent {
			t.Errorf("%s: another client got %d, want %d", name, got, http.StatusNoContent)
		}
	}
}

func TestATrustedProxyMayHoldTheConnectionsOfAllItsClients(t *testing.T) {
	limit := behindProxy(t, "").limitOfAddress(maxClientConns)
	for address, want := range map[string]bool{"203.0.113.1:9": false, "203.0.113.2:9": true} {
		if got := limit.Of(net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))).IsValid(); got != want {
			t.Errorf("%s has a limit of its own: got %t, want %t", address, got, want)
		}
	}
}

func TestNoAddressLeavesAProxysPrefix(t *testing.T) {
	const public = "https://example.com/paradox"
	s := behindProxy(t, "")
	_, key := testWallet(1)
	wallet := "/wallet/" + key.String()
	address := regexp.MustCompile(`(?:href="|src="|action="|\]\(|Location: |Link: <)([^")>\s]+)`)

	for _, header := range [][2]string{{"Accept", "text/html"}, {"X-Forwarded-Prefix", "/paradox"}} {
		for _, path := range []string{
			"/", "/wallet", "/operator", "/receipt", "/rounds", "/round/7", wallet, wallet + "/7", "/market", "/members",
			"/intent/" + idOf(t, pay(t, 7)).String(), "/api", "/llms.txt", "/find?q=7", "/find?q=", "/round/0",
			"/api/wallets/" + key.String() + "/history?format=csv",
		} {
			r, w := httptest.NewRequest(http.MethodGet, path, nil), httptest.NewRecorder()
			r.Header.Set(header[0], header[1])
			s.ServeHTTP(w, r)
			text := fmt.Sprintf("Location: %s\nLink: %s\n%s", w.Header().Get("Location"), w.Header().Get("Link"), w.Body)

			found := address.FindAllStringSubmatch(text, -1)
			if len(found) == 0 {
				t.Errorf("%s: got no address in %s, want some", path, text)
			}
			base, _ := url.Parse(public + path)
			for _, m := range found {
				to, err := base.Parse(m[1])
				if err != nil || to.Host == base.Host && !strings.HasPrefix(to.Path, "/paradox/") {
					t.Errorf("%s with %s: got %s, %v; want an address under %s", path, header[0], to, err, public)
				}
			}
		}
	}
}

func TestOnlyANodeWithAFaucetPassesRequestsOnToIt(t *testing.T) {
	faucet := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/page" {
			fmt.Fprint(w, "<script></script>")
			return
		}
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("Retry-After", "7")
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprintf(w, `[%q,%q,%s]`, r.Method, r.Header.Get("X-Forwarded-For"), body)
	}))
	defer faucet.Close()

	for address, want := range map[string]string{
		faucet.URL: `429 7 ["POST","192.0.2.1",{}]`, faucet.URL + "/page": "503 ", "": "404 ",
	} {
		w := forward(behindProxy(t, address), http.MethodPost, pathFaucet, "127.0.0.1", "198.51.100.1, 192.0.2.1")
		if got := fmt.Sprint(w.Code, " ", w.Header().Get("Retry-After"), " ", w.Body); !strings.HasPrefix(got, want) {
			t.Errorf("faucet %q: got %s, want %s", address, got, want)
		}
	}
}
