package client

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAFullPageOfTheLargestRoundsIsRead(t *testing.T) {
	t.Parallel()

	const pageRounds, signatureText = 200, 88

	var round wire.Round

	round.Settlement.Transactions = slices.Repeat([]string{strings.Repeat("5", signatureText)}, 1+ledger.MaxChunks)
	page := wire.Rounds{Rounds: slices.Repeat([]wire.Round{round}, pageRounds)}

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(page) // The client reports an answer that is cut short.
	}))
	defer node.Close()

	c, err := New(node.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	got, err := get[wire.Rounds](t.Context(), c, "/api/rounds?limit=200")
	if err != nil || len(got.Rounds) != pageRounds {
		t.Errorf("got %v, want %d rounds", err, pageRounds)
	}
}
