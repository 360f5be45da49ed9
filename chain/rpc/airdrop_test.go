package rpc

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gagliardetto/solana-go"
)

func TestARefusedAirdropPausesNothingElse(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); bytes.Contains(body, []byte("requestAirdrop")) {
			w.Header().Set("Retry-After", "86400")
			w.WriteHeader(http.StatusTooManyRequests)
			return
		}

		fmt.Fprintf(w, `{"jsonrpc":"2.0","id":1,"result":%q}`, solana.Hash{1})
	}))
	defer server.Close()

	pool, err := New(t.Context(), Config{Endpoints: []string{server.URL}})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()

	if _, err := pool.RequestAirdrop(t.Context(), solana.PublicKey{1}, 1, ""); !IsRateLimit(err) {
		t.Fatalf("the airdrop: got %v, want a rate limit", err)
	}
	if _, err := pool.GetGenesisHash(t.Context()); err != nil {
		t.Errorf("another method: got %v, want an answer", err)
	}
}
