package rpc

import (
	"context"
	"net/http"
	"time"

	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
)

// directTimeout bounds a request of a direct client, as it does one of solana-go's own.
const directTimeout = 5 * time.Minute

// Direct returns a client that asks one endpoint without the checks, pauses and retries of a Pool. Unlike solana-go's
// own, it replaces dead connections, and falls back to a commitment that the endpoint serves. The caller closes it.
func Direct(address string) *rpc.Client {
	e := newEndpoint(address, Config{Timeout: directTimeout})

	return rpc.NewWithCustomRPCClient(direct{RPCClient: e.client, endpoint: e})
}

// direct is the transport below the client of Direct.
type direct struct {
	jsonrpc.RPCClient

	endpoint *endpoint
}

// CallForInto is part of solana-go's transport.
func (d direct) CallForInto(ctx context.Context, out any, method string, params []any) error {
	ctx, cancel := context.WithTimeout(ctx, directTimeout)
	defer cancel()

	return d.endpoint.read(ctx, out, method, params)
}

// CallWithCallback is part of solana-go's transport.
func (d direct) CallWithCallback(
	ctx context.Context, method string, params []any, callback func(*http.Request, *http.Response) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, directTimeout)
	defer cancel()

	return d.endpoint.stream(ctx, method, params, callback)
}
