package health

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAMemberOnMainnetNeedsTwoHostsOfItsOwnChoice(t *testing.T) {
	const a, b, againA = "https://a.example/secret", "https://b.example", "http://user@A.example.:8899/?key=secret"
	for name, c := range map[string]struct {
		cluster  string
		observer bool
		rpc      []string
		want     string
	}{
		"the file's two":    {cluster: clusters.Mainnet, want: "is not set"},
		"one":               {cluster: clusters.Mainnet, rpc: []string{a}, want: "only one"},
		"one host twice":    {cluster: clusters.Mainnet, rpc: []string{a, againA}, want: "same host"},
		"one host outvotes": {cluster: clusters.Mainnet, rpc: []string{a, b, againA}, want: "same host"},

		"two hosts":               {cluster: clusters.Mainnet, rpc: []string{a, b}},
		"an observer":             {cluster: clusters.Mainnet, observer: true},
		"a cluster of play money": {cluster: clusters.Devnet},
	} {
		cluster, err := intent.ParseHash(c.cluster)
		if err != nil {
			t.Fatal(err)
		}

		f := &network.File{Cluster: cluster, RPC: []string{a, b}}
		got := wire.NewHealth(endpointChecks(&config.Config{Chain: config.Chain{RPC: c.rpc}}, f, !c.observer)...)
		if c.want == "" {
			if len(got.Checks) > 0 {
				t.Errorf("%s: got %+v, want no check", name, got.Checks)
			}
		} else if got.Status != wire.Degraded || !strings.Contains(got.Checks[0].Detail, c.want) ||
			strings.Contains(got.Checks[0].Detail, "secret") {
			t.Errorf("%s: got %+v, want it degraded with %q, and no key", name, got, c.want)
		}
	}
}
