package api

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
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

func TestEachPageExplainsTheTermsThatItUses(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	paths := slices.AppendSeq([]string{"/", "/rounds", "/members", "/receipt", "/market"}, maps.Keys(leafs(t)))
	tags := regexp.MustCompile(`(?s)^.*<main|<[^>]*>`)

	for _, path := range paths {
		_, page := fetch(t, h.URL+path)
		text := tags.ReplaceAll(page, []byte(" "))

		for _, term := range []string{"height", "intent", "mint", "entry", "vault", "netting", "quorum", "chunk", "nonce"} {
			isUsed := regexp.MustCompile(`(?i)\b` + term + `s?\b`).Match(text)
			if isUsed && !regexp.MustCompile(`(?i)<dfn>`+term).Match(page) {
				t.Errorf("%s: got the term %q, want its explanation too", path, term)
			}
		}
	}
}
