package cli

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/clusters"
)

func TestCommandsNameTheRiskOfOneProviderOnMainnet(t *testing.T) {
	const risk = "fools a quorum"
	mainnet, err := intent.ParseHash(clusters.Mainnet)
	must(t, err)
	one := endpointOf(t, mainnet)
	other := strings.Replace(endpointOf(t, mainnet), "127.0.0.1", "localhost", 1)

	s := newShell(t)
	f := s.someNetwork(one, other)
	f.Cluster = mainnet
	server := serveTexts(t, map[string]string{"/network.json": string(f.JSON())})
	join := []string{"--network", server.URL, "--hash", f.Hash().String()}

	s.expect(0, risk, append([]string{"init"}, join...)...)
	newShell(t).expect(0, risk, append([]string{"init", "--json", "--rpc", one}, join...)...)
	said := newShell(t).expect(0, "", append([]string{"init", "--rpc", one, "--rpc", other}, join...)...)
	if strings.Contains(said, risk) {
		t.Errorf("init with two hosts: got %q, want no warning", said)
	}
}
