package chain_test

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/internal/memnet"
)

// virtual returns a test that runs in virtual time.
func virtual(test func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, test)
	}
}

// context returns the context for the world's servers and pools.
func (w *world) context() context.Context { return memnet.With(context.Background(), w.network) }

// client returns a client of one of the world's servers.
func (w *world) client(url string) *rpc.Client {
	const connections = 16 // as in a pool

	transport := &http.Transport{DialContext: w.network.Dialer(0), MaxIdleConnsPerHost: connections}
	options := &jsonrpc.RPCClientOpts{HTTPClient: &http.Client{Transport: transport}}

	return rpc.NewWithCustomRPCClient(jsonrpc.NewClientWithOpts(url, options))
}
