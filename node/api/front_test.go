package api

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func TestTheStatusPageOffersAPaymentOnlyWithAFaucet(t *testing.T) {
	for faucet, want := range map[string]bool{"": false, "http://127.0.0.1:1": true} {
		page := forward(behindProxy(t, faucet), http.MethodGet, "/", "127.0.0.1", "192.0.2.1").Body.String()
		if got := strings.Contains(page, "Try a payment"); got != want || !strings.Contains(page, "Paradox is a") {
			t.Errorf("faucet %q: got %s, want it to say what Paradox is, and an offer: %t", faucet, page, want)
		}
	}
}

func TestPagesHaveOneWordForAHeight(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	tags, other := regexp.MustCompile(`<[^>]*>`), regexp.MustCompile(`(?i).*\brounds?\b.*`)
	for _, path := range []string{"/", "/rounds", "/round/7", "/round/x"} {
		_, page := fetch(t, h.URL+path)
		if found := other.Find(tags.ReplaceAll(page, []byte(" "))); found != nil {
			t.Errorf("%s: got %q, want the word height", path, found)
		}
	}
}
