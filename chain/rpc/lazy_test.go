package rpc_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpc"
)

func TestALazyPoolOpensAtARateLimit(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "100")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()

	p, err := rpc.New(t.Context(), rpc.Config{Endpoints: []string{server.URL}, Lazy: true})
	if err != nil {
		t.Fatalf("got %v, want a pool", err)
	}
	defer p.Close()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := p.Check(ctx); !rpc.IsRateLimit(err) || !p.Health()[0].Limited {
		t.Errorf("got %v and %+v, want a rate limit in both", err, p.Health()[0])
	}
}
