package cli

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
)

func TestCommandsRefuseOneProviderOnMainnet(t *testing.T) {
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

	s.expect(0, "is a home", append([]string{"init"}, join...)...)
	s.expect(exitUsage, risk, "network", "join", "--name", "carol")
}
