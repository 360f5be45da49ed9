package node

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
)

func TestVisitorsGetNoLinkToTheHostsLoopback(t *testing.T) {
	t.Parallel()

	devnet, err := intent.ParseHash(clusters.Devnet)
	if err != nil {
		t.Fatal(err)
	}

	const invited = "http://example.org:8900/wallet"
	for _, c := range []struct {
		cluster intent.Hash
		wallet  string
		want    bool
	}{{intent.Hash{9}, "", true}, {intent.Hash{9}, invited, false}, {devnet, invited, true}} {
		cfg := Config{
			Settings: &config.Config{Join: config.Join{Wallet: c.wallet}},
			File:     &network.File{Cluster: c.cluster, RPC: []string{"http://127.0.0.1:8899"}},
		}
		if got := explorerOf(cfg) != nil; got != c.want {
			t.Errorf("%s with join.wallet %q: got links %t, want %t", c.cluster, c.wallet, got, c.want)
		}
	}
}

func TestAFriendsNodeLinksToNoExplorer(t *testing.T) {
	t.Parallel()

	file := &network.File{Cluster: intent.Hash{9}, RPC: []string{"http://example.org:8900/rpc"}}
	if explorerOf(Config{Settings: &config.Config{}, File: file}) != nil {
		t.Error("got links, want none, since they would name no endpoint")
	}
}
