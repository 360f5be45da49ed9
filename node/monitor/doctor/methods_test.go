package doctor

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
)

func TestAMethodThatAllEndpointsRefuseIsNamed(t *testing.T) {
	cluster, err := localnet.Start(t.Context(), localnet.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()

	without := func(methods string) string {
		p, err := rpctest.StartContext(t.Context(), cluster.URL())
		if err != nil {
			t.Fatal(err)
		}

		t.Cleanup(func() { p.Close() })
		p.Set(rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
			if strings.Contains(methods, method) {
				return []byte(`{"jsonrpc":"2.0","id":1,"error":{"code":-32601,"message":"Method not found"}}`)
			}

			return answer
		}})

		return p.URL()
	}

	file := &network.File{Cluster: intent.Hash(cluster.GenesisHash()), Params: network.LocalParams()}
	file.RPC = []string{without("getBlockHeight sendTransaction"), without("getLatestBlockhash sendTransaction")}
	v := &visit{c: &config.Config{}, file: file}

	const want = "every endpoint refuses sendTransaction: answer -32601: Method not found"
	if got := v.methods(t.Context()); len(got) != 1 || got[0].Detail != want {
		t.Errorf("got %+v, want only %q", got, want)
	}

	file.RPC = []string{cluster.URL()}
	if got := v.methods(t.Context()); len(got) > 0 {
		t.Errorf("with a complete endpoint: got %+v, want no finding", got)
	}
}
