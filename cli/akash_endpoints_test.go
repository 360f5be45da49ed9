package cli

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
)

func TestADeployChecksTheEndpointsOfAMemberOnMainnet(t *testing.T) {
	const risk = "names only one endpoint"

	mainnet, err := intent.ParseHash(clusters.Mainnet)
	must(t, err)

	one := endpointOf(t, mainnet)
	other := strings.Replace(endpointOf(t, mainnet), "127.0.0.1", "localhost", 1)
	f := newShell(t).someNetwork(one, other)
	f.Cluster = mainnet
	site := serveTexts(t, map[string]string{"/network.json": string(f.JSON())})
	flags := []string{"--network", site.URL, "--hash", f.Hash().String(), "--chain-rpc", one}

	n := newLeasedNode(t, flags...)
	n.expect(exitOK, "runs", n.update()...)

	if out := n.expect(exitOK, "holds", n.words("akash validate ./node.yaml")...); strings.Contains(out, risk) {
		t.Errorf("got %q, want no warning for a file that an observer can run", out)
	}

	n.set(func() { n.voting = "voting" })
	n.expect(exitUsage, risk, n.update("--dry-run")...)
	n.expect(exitUsage, risk, n.update()...)

	n.writeSDL(append(flags, "--await-keys")...)
	n.expect(exitUsage, risk, n.update("--home", t.TempDir())...)

	// The node's own network file counts where the file names none, and so does the value of a secret.
	served := akashtest.Says(http.StatusOK, string(f.JSON()))
	n.server.On(http.MethodGet, "/network.json", slices.Repeat([]akashtest.Fault{served}, 10)...)

	account := slices.Clip(n.env)
	n.env = append(account, "PARADOX_CHAIN_RPC=https://first.example.org/?api-key=abc123")
	n.writeSDL("--secrets")
	n.expect(exitUsage, risk, n.update()...)

	if all := n.server.Deployments(); len(all) != 1 || all[0].Updates != 2 {
		t.Errorf("got %+v, want one deployment, with only the observer's updates", all)
	}

	n.env[len(account)] += ",https://second.example.org/abc123"
	n.expect(exitOK, "runs", n.update()...)

	n.env = account // The Console keeps the secret.
	n.expect(exitOK, "runs", n.update()...)
}
