package cli

import (
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// clusterWallet returns a client that reaches the network's cluster directly.
func (n *payingNetwork) clusterWallet(t *testing.T) *wallet.Client {
	t.Helper()

	endpoint := rpc.New(n.file.RPC[0])

	t.Cleanup(func() { _ = endpoint.Close() })

	return wallet.New(wallet.Config{RPC: endpoint, Addresses: chain.Addresses(n.file)})
}

func (n *payingNetwork) testSquadAsPayee(t *testing.T) {
	settings, vault, accounts := rpctest.Squad()
	endpoint := proxyOf(t, n.file.RPC[0], rpctest.Faults{Accounts: accounts}).URL()
	to := settings.String()

	refuses := func() {
		for _, args := range [][]string{
			{"wallet", "open", to, "TUSD"}, {"pay", "1", "TUSD", to}, {"intent", "issue", "crown", "--to", to},
			{"payout", n.sheet("squad.csv", to+",1,settings")},
		} {
			cmd := n.command(append(args, "--yes", "--allow-off-curve")...)
			cmd.Env = append(cmd.Env, "PARADOX_CHAIN_RPC="+endpoint)

			out, err := cmd.CombinedOutput()
			if said := string(out); err == nil || !strings.Contains(said, vault.String()) || strings.Contains(said, "--allow") {
				t.Errorf("%s: got %v and %q, want a refusal that names %s and no flag", args, err, said, vault)
			}
		}
	}

	refuses()

	cluster := n.clusterWallet(t)
	stranger := seeded('s')
	n.good(cluster.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, stranger.PublicKey()))

	_, err := cluster.OpenEntriesBy(t.Context(), stranger, n.file.Mints[0].Mint, []intent.Key{intent.Key(settings)})
	n.good(err)
	refuses()

	// Only the cluster can tell this entry from that of a vault.
	silent := proxyOf(t, n.file.RPC[0], rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if method == "getMultipleAccounts" {
			return []byte(`{"jsonrpc":"2.0","id":1,"error":{"code":-32602,"message":"not now"}}`)
		}

		return answer
	}})
	cmd := n.command("pay", "1", "TUSD", to, "--yes")
	cmd.Env = append(cmd.Env, "PARADOX_CHAIN_RPC="+silent.URL())

	if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), "nothing was signed or sent") {
		t.Errorf("pay without the cluster's answer: got %v and %q, want a refusal", err, out)
	}

	n.says(t, 0, []string{"1 paid"}, "payout", n.sheet("squad.csv", vault.String()+",1,vault"), "--yes", "--rpc", endpoint)
	n.wantBalance(intent.Key(vault), 1e6)
}

func TestForTakesAMultisigsVaultAndAdvisesNoTransfer(t *testing.T) {
	c := newFundedCounter(t)
	settings, vault, accounts := rpctest.Squad()
	endpoint := proxyOf(t, c.net.URL(), rpctest.Faults{Accounts: accounts}).URL()

	for _, command := range []string{
		"deposit 5 TUSD", "request 5 TUSD", "withdraw TUSD", "close TUSD", "delegate " + c.me.String() + " 5 TUSD",
	} {
		c.wallet(2, vault.String(), append(strings.Fields(command), "--for", settings.String(), "--rpc", endpoint)...)
	}

	_, _, said := c.run("deposit", "5", "TUSD", "--home", c.home, "--for", vault.String(), "--rpc", endpoint)
	if !strings.Contains(said, "check that --for names") || strings.Contains(said, "send ") {
		t.Errorf("a short balance: got %q, want the advice to check the address, and none to send", said)
	}
}
