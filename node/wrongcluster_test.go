package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAnEndpointOfAnotherClusterStopsNoStart(t *testing.T) {
	c, _, ps := onModel(t, 2)
	ps[0].Set(rpctest.Faults{Genesis: &solana.Hash{7}})

	if err := c.startOnModel(ps); err != nil {
		t.Fatalf("got %v, want a start", err)
	}

	n := c.nodes[0]
	c.wait("the node is synced", func() bool { return n.status.Status().Synced })
	c.wait("health names the endpoint", func() bool {
		health, err := n.backend.Health(t.Context())

		return err == nil && slices.ContainsFunc(health.Checks, func(x wire.Check) bool {
			return x.Status == wire.Degraded && strings.Contains(x.Detail, "endpoint 1 belongs to another cluster")
		})
	})

	if got := ps[0].Calls("getMultipleAccounts") + ps[0].Sockets(); got != 0 {
		t.Errorf("got %d reads and subscriptions at the other cluster, want none", got)
	}
}

func TestOneEndpointOfTwoThatShowsNoProgramStopsNoRestart(t *testing.T) {
	c, _, ps := onModel(t, 2)
	if err := c.startOnModel(ps); err != nil {
		t.Fatal(err)
	}

	c.wait("the node is synced", func() bool { return c.nodes[0].status.Status().Synced })
	c.halt(0)

	ps[0].Set(rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if method != "getAccountInfo" {
			return answer
		}

		return []byte(`{"jsonrpc":"2.0","id":1,"result":{"context":{"slot":1},"value":null}}`)
	}})

	if err := c.startOnModel(ps); err != nil {
		t.Errorf("got %v, want a start", err)
	}
}
