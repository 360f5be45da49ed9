package health

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpc/poolenv"
	"github.com/phantom-paradox/paradox/wire"
)

// bareServer serves only the genesis hash. Each request takes ten seconds of its clock.
type bareServer struct {
	poolenv.Env

	now time.Time
}

func (s *bareServer) Now() time.Time { return s.now }

func (s *bareServer) Serve(_ context.Context, _ string, _ any, method string, _ []any) error {
	s.now = s.now.Add(10 * time.Second)

	if method == "getGenesisHash" {
		return nil
	}

	return &jsonrpc.RPCError{Code: -32601, Message: "Method not found"}
}

func TestARefusedMethodIsNamedAndDegradesIfItIsNeeded(t *testing.T) {
	for method, want := range map[string]wire.HealthState{
		"getLatestBlockhash": wire.Degraded, "getRecentPrioritizationFees": wire.Healthy,
	} {
		ctx := poolenv.With(t.Context(), &bareServer{Env: poolenv.OrSystem(nil), now: time.Now()})

		pool, err := rpc.New(ctx, rpc.Config{Endpoints: []string{"http://endpoint.invalid"}})
		if err != nil {
			t.Fatal(err)
		}

		for range 3 {
			pool.RPCCallForInto(ctx, new(any), method, nil)
		}

		got := New(Config{RPC: pool}).withRefusedMethods(wire.Check{Status: wire.Healthy})
		if got.Status != want || !strings.Contains(got.Detail, "keeps refusing "+method) {
			t.Errorf("got %+v, want %s with the name %s", got, want, method)
		}
	}
}
