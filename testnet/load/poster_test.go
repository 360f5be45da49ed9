package load

import (
	"crypto/ed25519"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestEachListIsPostedOnceAndCountedByItsAnswer(t *testing.T) {
	answers := []struct {
		status int
		body   string
	}{
		{http.StatusAccepted, `{"results":[{"state":"pending"}]}`},
		{http.StatusUnprocessableEntity, `{"results":[{"code":"expired"}]}`},
		{http.StatusTooManyRequests, `{"code":"rate_limited"}`},
		{http.StatusBadGateway, `<html>`},
		{http.StatusAccepted, `{"results":[]}`},
	}

	var posts atomic.Int32

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			_, _ = io.WriteString(w, `{"next":"1","state":"settled"}`)
			return
		}

		a := answers[int(posts.Add(1))%len(answers)]
		w.WriteHeader(a.status)
		_, _ = io.WriteString(w, a.body)
	}))
	defer node.Close()

	got, err := Run(t.Context(), Config{
		Network: testFile(), Wallets: []ed25519.PrivateKey{testKey(1), testKey(2)},
		Nodes: []string{strings.TrimPrefix(node.URL, "http://")},
		Rate:  160, Duration: time.Second / 16, List: 1, InFlight: 3,
	})
	if err != nil {
		t.Fatal(err)
	}

	if posts.Load() != 10 || got.Accepted != 2 {
		t.Errorf("got %d requests and %d accepted intents, want 10 and 2", posts.Load(), got.Accepted)
	}

	for code, want := range map[string]int{"expired": 2, "rate_limited": 2, "error": 4} {
		if got.Refused[code] != want {
			t.Errorf("got %d refusals as %s, want %d", got.Refused[code], code, want)
		}
	}
}

func FuzzDecodeResults(f *testing.F) {
	f.Add([]byte(`{"results":[{},{"code":"expired"}]}`))
	f.Add([]byte(`{"code":"rate_limited"}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		if got, err := decodeResults(http.StatusAccepted, body, 2); err == nil && len(got) != 2 {
			t.Errorf("got %d results, want 2 or an error", len(got))
		}
	})
}
