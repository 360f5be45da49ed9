package faucet

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

func TestTheLimitPerAddressHoldsBehindATrustedProxy(t *testing.T) {
	w := newWorld(t)
	w.cfg.PerIP, w.cfg.Proxies = 1, []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	f := w.open()
	defer f.Close()

	for i, c := range []struct {
		name, peer, forwarded string
		want                  int
	}{
		{"a client", "127.0.0.1:9", "192.0.2.1", http.StatusOK},
		{"another client of the proxy", "127.0.0.1:9", "192.0.2.2", http.StatusOK},
		{"the first, with a forged entry", "127.0.0.1:9", "192.0.2.3, 192.0.2.1", http.StatusTooManyRequests},
		{"the first, without the proxy", "192.0.2.1:9", "192.0.2.4", http.StatusTooManyRequests},
	} {
		body := fmt.Sprintf(`{"wallet":%q}`, walletOf(byte('a'+i)))
		r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body))
		r.RemoteAddr = c.peer
		r.Header.Set("X-Forwarded-For", c.forwarded)

		got := httptest.NewRecorder()
		f.Handler(t.Context()).ServeHTTP(got, r)
		if got.Code != c.want {
			t.Errorf("%s: got %d %s, want %d", c.name, got.Code, got.Body, c.want)
		}
	}
}
