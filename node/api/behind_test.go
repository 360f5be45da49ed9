package api

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// markedHistory is a backend whose histories have one page, which can be behind.
type markedHistory struct {
	*fake

	isBehind bool
}

func (b markedHistory) History(
	ctx context.Context, key intent.Key, filter wire.HistoryFilter, p wire.Page,
) (*wire.History, error) {
	h, err := b.fake.History(ctx, key, filter, p)
	if err == nil {
		h.Next = ""
		h.Behind = b.isBehind
	}

	return h, err
}

func TestAHistoryThatIsBehindHasAHeaderAndTheSameBody(t *testing.T) {
	f := newFake(t)
	s, _ := serve(t, f, 0)
	_, wallet := testWallet(1)

	for name, h := range map[string]http.Handler{"HTTP": s, "libp2p": s.peerHandler()} {
		for _, query := range []string{"", "?after=12", "?format=csv", "?format=csv&all=true"} {
			path := "/api/wallets/" + wallet.String() + "/history" + query

			s.backend = markedHistory{fake: f}
			plain := askAsPeer(h, http.MethodGet, path, "127.0.0.1")

			s.backend = markedHistory{fake: f, isBehind: true}
			marked := askAsPeer(h, http.MethodGet, path, "127.0.0.1")

			if marked.Code != http.StatusOK || marked.Body.String() != plain.Body.String() {
				t.Errorf("%s%s: got %d %s, want 200 %s", name, query, marked.Code, marked.Body, plain.Body)
			}

			header := marked.Result().Header
			if header.Get(wire.HeaderBehind) != "true" || plain.Header().Get(wire.HeaderBehind) != "" {
				t.Errorf("%s%s: got %v and %v, want the mark on the first only", name, query, header, plain.Header())
			}

			if got := header.Get("Access-Control-Expose-Headers"); !strings.Contains(got, wire.HeaderBehind) {
				t.Errorf("%s%s: other origins can read %q, want the mark among them", name, query, got)
			}
		}
	}
}

func TestAWalletsPageSaysThatItIsBehind(t *testing.T) {
	f := newFake(t)
	_, wallet := testWallet(1)

	for _, want := range []bool{false, true} {
		s, _ := serve(t, markedHistory{fake: f, isBehind: want}, 0)

		page := askAsPeer(s, http.MethodGet, "/wallet/"+wallet.String(), "127.0.0.1")
		hasBanner := strings.Contains(page.Body.String(), "newer payments may be missing")

		if isMarked := page.Header().Get(wire.HeaderBehind) != ""; hasBanner != want || isMarked != want {
			t.Errorf("got a banner: %t, and the header: %t; want %t", hasBanner, isMarked, want)
		}
	}
}
