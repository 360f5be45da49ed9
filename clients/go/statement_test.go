package client

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func TestStatementIsFollowedOverItsPages(t *testing.T) {
	key, second := intent.Key{5}, `"intents":[{"kind":"ask"},{"kind":"buy"}]`
	height, pages := 7, 0
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if want := "/api/rounds/7/wallets/" + key.String(); r.URL.Path != want || r.URL.Query().Get("limit") != "200" {
			t.Errorf("asked for %s, want %s with limit 200", r.URL, want)
		}

		pages++
		if r.URL.Query().Get("after") == "" {
			fmt.Fprintf(w, `{"wallet":%q,"height":7,"batch":"b","gained":["x"],"balances":[{"before":"18446744073709551615","in":"36893488147419103232"}],"intents":[{"kind":"pay"}],"next":"a b&c"}`, key)
			return
		}
		if after := r.URL.Query().Get("after"); after != "a b&c" {
			t.Errorf("after %q, want %q", after, "a b&c")
		}
		fmt.Fprintf(w, `{"wallet":%q,"height":%d,"batch":"b",%s}`, key, height, second)
	})

	s, err := c.Statement(t.Context(), 7, key)
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Intents) != 3 || s.Intents[2].Kind != "buy" || s.Next != "" {
		t.Errorf("got intents %+v, next %q, want 3, the last a buy, and no next page", s.Intents, s.Next)
	}
	if b := s.Balances[0]; s.Gained[0] != "x" || b.Before != 1<<64-1 || b.In.String() != "36893488147419103232" {
		t.Errorf("got %+v, want x gained, %d before and 36893488147419103232 in", s, uint64(1<<64-1))
	}
	many := `"next":"a b&c","intents":[{}`
	for range 20_000 {
		many += ",{}"
	}

	for what, page := range map[string]string{"an empty page": `"intents":[],"next":"a b&c"`, "the same page for ever": many + "]"} {
		second, pages = page, 0
		most := 2 + network.MaxIntents/20_000
		if _, err := c.Statement(t.Context(), 7, key); !errors.Is(err, errPages) || pages > most {
			t.Errorf("%s: got %v after %d pages, want %v after at most %d", what, err, pages, errPages, most)
		}
	}
	second, height = `"intents":[{"kind":"ask"}]`, 8
	if _, err := c.Statement(t.Context(), 7, key); !errors.Is(err, errPages) {
		t.Errorf("a page of another height: got %v, want %v", err, errPages)
	}
}
