package rpc_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpc"
)

// The endpoint holds one check back, passes a second, and then names another cluster to the first.
func TestAnEndpointThatCanAnswerIsNeverLeftOut(t *testing.T) {
	var calls atomic.Int32

	held := make(chan struct{})
	passed := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		genesis := solana.Hash{1}
		if calls.Add(1) == 1 {
			genesis = solana.Hash{2}

			close(held)
			<-passed
		}

		fmt.Fprintf(w, `{"jsonrpc":"2.0","id":1,"result":%q}`, genesis)
	}))
	t.Cleanup(server.Close)

	urls := []string{server.URL, newNode(t, solana.Hash{1}, 1).URL}
	p := pool(t, rpc.Config{Endpoints: urls, Genesis: solana.Hash{1}, Lazy: true})
	ask := func() { _, _ = p.Endpoints()[0].GetGenesisHash(t.Context()) }

	go func() {
		<-held
		ask()
		close(passed)
	}()

	ask()

	if got := len(chain.SourcesOf(p)); got != 2 {
		t.Errorf("got %d sources, want 2", got)
	}
}

// Without a network file, the first endpoint that answers names the cluster.
func TestNoEndpointIsLeftOutOnAnothersWord(t *testing.T) {
	urls := []string{newNode(t, solana.Hash{2}, 1).URL, newNode(t, solana.Hash{1}, 1).URL}
	p := pool(t, rpc.Config{Endpoints: urls, Lazy: true})

	if err := p.Check(t.Context()); err == nil || len(chain.SourcesOf(p)) != 2 {
		t.Errorf("got %v and %d sources, want an error and 2", err, len(chain.SourcesOf(p)))
	}
}
