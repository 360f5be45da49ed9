package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// outputs runs a command, and returns its standard output and its standard error.
func (n *payingNetwork) outputs(args ...string) (stdout, stderr string) {
	var out, notes bytes.Buffer

	cmd := n.command(args...)
	cmd.Stdout = &out
	cmd.Stderr = &notes
	_ = cmd.Run() // The callers judge by the outputs.

	return out.String(), notes.String()
}

// noNewEntries is the default of a payout, which [payingNetwork.command] overrides without it.
const noNewEntries = "--open-entries=false"

func (n *payingNetwork) testExchangeWarning(t *testing.T) {
	const warning = "so an exchange does not get it"

	exchange := payeeOf("exchange").String()

	for _, args := range [][]string{
		{"pay", "1", "TUSD", exchange, "--yes"}, {"wallet", "open", exchange, "TUSD", "--yes"},
	} {
		stdout, stderr := n.outputs(args...)
		if !strings.Contains(stderr, warning) || strings.Contains(stdout, warning) {
			t.Errorf("%s: got %q and on standard error %q, want a warning only there", args, stdout, stderr)
		}
	}
}

func (n *payingNetwork) testEntryOfAStranger(t *testing.T) {
	known := payeeOf("known")
	stranger := payeeOf("stranger")
	n.fund("known", map[intent.Key]uint64{known: 1e6})

	sheet := n.sheet("strangers.csv", known.String()+",2,for the known", stranger.String()+",3,for the stranger")
	refusal := []string{"line 3: the payee has no entry", "so an exchange does not get it", "pass --open-entries"}

	for _, flag := range []string{"--yes", "--dry-run", "--skip-problems", "--allow-doubtful"} {
		n.says(t, 2, refusal, "payout", sheet, flag, noNewEntries)
	}

	n.atTerminal("y\n").expect(2, "pass --open-entries", "payout", sheet)
	n.wantBalance(known, 1e6)

	n.says(t, 0, []string{"2 paid"}, "payout", sheet, "--yes")
	n.must("payout", n.sheet("again.csv", stranger.String()+",4,once more"), "--yes", noNewEntries)
	n.wantBalance(stranger, 7e6)
}

func (n *payingNetwork) testVaultAsPayee(t *testing.T) {
	at := chain.Addresses(n.file)
	to := at.Vault.String()
	refusal := []string{"an account of the vault's program"}

	refuses := func() {
		for _, flag := range []string{"--allow-off-curve=false", "--allow-off-curve"} {
			n.says(t, 2, refusal, "wallet", "open", to, "TUSD", "--yes", flag)
			n.says(t, 2, refusal, "pay", "1", "TUSD", to, "--yes", flag)
			n.says(t, 2, refusal, "intent", "issue", "crown", "--to", to, "--yes", flag)
			n.says(t, 2, refusal, "payout", n.sheet("vault.csv", to+",1,vault"), "--yes", flag)
		}
	}

	refuses()
	n.says(t, 2, refusal, "intent", "issue", "crown", "--to", at.Program.String(), "--yes")
	n.says(t, 2, refusal, "testnet", "fund", to, "--home", filepath.Dir(n.home))
	n.says(t, 1, refusal, "wallet", "fund", "--to", to)

	// The program lets anyone open an entry for any address.
	endpoint := rpc.New(n.file.RPC[0])
	defer endpoint.Close()

	stranger := seeded('s')
	cluster := wallet.New(wallet.Config{RPC: endpoint, Addresses: at})
	n.good(cluster.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, stranger.PublicKey()))

	_, err := cluster.OpenEntriesBy(t.Context(), stranger, n.file.Mints[0].Mint, []intent.Key{intent.Key(at.Vault)})
	n.good(err)
	refuses()

	n.says(t, 2, refusal, "pay", "1", "TUSD", to, "--yes", "--offline", "--nonce=9000")
	n.says(t, 0, []string{"count for nobody"}, "vault", "status")
}

// lookalikeOf returns an address with a key that differs from another only in the middle.
func lookalikeOf(address intent.Key) intent.Key {
	text := address.String()

	for at := 8; ; at++ {
		other, err := intent.ParseKey(text[:at] + "z" + text[at+1:])
		if err == nil && other != address && wallet.HasKey(other) {
			return other
		}
	}
}

func (n *payingNetwork) testLookalike(t *testing.T) {
	shop := payeeOf("shop")
	typo := lookalikeOf(shop)
	paid := typo.String() + ",1,before the contact"

	n.must("payout", n.sheet("alike.csv", paid), "--yes")
	n.must("contacts", "add", "shop", shop.String())
	n.says(t, 0, []string{"1 were paid before"}, "payout", n.sheet("alike.csv", paid), "--yes")

	refusal := []string{"looks like shop", "paradox contacts add NAME " + typo.String()}
	sheet := n.sheet("alike.csv", paid, typo.String()+",2,after the contact")
	n.says(t, 2, refusal, "payout", sheet, "--yes", "--allow-similar")
	n.wantBalance(typo, 1e6)

	debts := filepath.Join(n.dir, "alike-debts.csv")
	list := fmt.Appendf(nil, "debtor,creditor,amount,reference\n%s,%s,5,A-1\n", n.treasury, typo)
	n.good(os.WriteFile(debts, list, 0o600))
	n.says(t, 2, refusal, "clearing", "plan", debts, "--mint", "TUSD", "--out", t.TempDir())

	n.must("contacts", "add", "the other shop", typo.String())
	n.says(t, 0, []string{"2 paid"}, "payout", sheet, "--yes")
}
