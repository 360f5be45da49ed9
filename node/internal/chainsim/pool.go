package chainsim

import (
	"context"

	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
)

// A Pool stands in for the pool of package chain/rpc, whose breakers and budgets run on the real clock. It asks its
// endpoints in their order, from that of a request's turn on, until one answers.
type Pool struct {
	*rpc.Client

	witnesses []endpoints.Endpoint
}

// NewPool returns a pool of endpoints.
func NewPool(list ...*Endpoint) *Pool {
	p := &Pool{Client: rpc.NewWithCustomRPCClient(failover{list: list})}
	for _, e := range list {
		p.witnesses = append(p.witnesses, endpoints.Endpoint{Client: rpc.NewWithCustomRPCClient(e), Name: e.Name})
	}

	return p
}

// Witnesses returns a client for each endpoint, which is how chain.SourcesOf finds them.
func (p *Pool) Witnesses() []endpoints.Endpoint { return p.witnesses }

type failover struct {
	rpc.JSONRPCClient

	list []*Endpoint
}

// CallForInto implements rpc.JSONRPCClient.
func (f failover) CallForInto(ctx context.Context, out any, method string, params []any) (err error) {
	turn := callOf(ctx).request.What.(interface{ PoolTurn() uint }).PoolTurn()

	for i := range f.list {
		err = f.list[(int(turn)+i)%len(f.list)].CallForInto(ctx, out, method, params)
		if err == nil || endpoints.IsRejection(err) || ctx.Err() != nil {
			break
		}
	}

	return err
}
