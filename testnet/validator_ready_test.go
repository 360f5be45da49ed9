package testnet

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestAValidatorThatServesNoReadsIsNotAwaited(t *testing.T) {
	// The answer is that of JSON-RPC 2.0, section 5.1, to an unknown method.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"jsonrpc":"2.0","error":{"code":-32601,"message":"Method not found"},"id":1}`)
	}))
	defer server.Close()

	if got := (&validator{url: server.URL}).ready(t.Context()); !errors.Is(got, errServesNoReads) {
		t.Errorf("got %v, want %v", got, errServesNoReads)
	}
}
