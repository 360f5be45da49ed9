package cli

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/programs/token"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/node/keys"
)

// TestCashingOut follows that section of the wallet guide on the Solana VM, as a payee that has never had SOL.
func TestCashingOut(t *testing.T) {
	needs.SVM(t)
	t.Parallel()

	machine, err := filepath.Abs("../program/svm")
	must(t, err)

	n := newPayingNetwork(t, "--chain=svm", "--svm-dir", machine, "--withdraw-delay=8s")
	mint := n.file.Mints[0].Mint

	endpoint := rpc.New(n.file.RPC[0])
	defer endpoint.Close()

	cluster := wallet.New(wallet.Config{RPC: endpoint, Addresses: chain.Addresses(n.file)})
	friend := seeded('f')
	must(t, cluster.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, friend.PublicKey()))

	payee := seeded('b')
	file := filepath.Join(n.dir, "payee.json")
	must(t, keys.WriteSolana(file, []byte(payee)))

	// The payee's entry is opened by a key that has just the SOL for which the payout asks.
	clerk := seeded('c')
	clerkFile := filepath.Join(n.dir, "clerk.json")
	must(t, keys.WriteSolana(clerkFile, []byte(clerk)))

	sheet := n.sheet("wages.csv", payee.PublicKey().String()+",10,wages")
	wages := []string{"payout", sheet, "--yes", "--payer", clerkFile}
	must(t, cluster.Airdrop(t.Context(), n.askedSOL(wages...), clerk.PublicKey()))
	n.must(wages...)

	fillUp := func(lamports uint64) {
		has, err := cluster.Lamports(t.Context(), payee.PublicKey())
		must(t, err)

		gift := system.NewTransferInstruction(lamports-has, friend.PublicKey(), payee.PublicKey()).Build()
		must(t, cluster.SendSigned(t.Context(), friend, nil, gift))
	}

	withdraw := []string{"withdraw", "10", "TUSD", "--key", file, "--yes"}
	asked := n.askedSOL(withdraw...)

	// This covers the fees and the token account, but not what must stay in the wallet.
	fillUp(2_500_000)

	if got := n.askedSOL(withdraw...); got != asked {
		t.Errorf("the failed withdrawal asks for %d lamports, want %d, as the refused one did", got, asked)
	}

	fillUp(asked)
	n.must(withdraw...)

	// The exchange has a token account, and knows nothing of the vault.
	exchange := seeded('x').PublicKey()
	n.must("testnet", "fund", exchange.String(), "--home", filepath.Dir(n.home))

	before, err := cluster.TokenBalance(t.Context(), exchange, mint)
	must(t, err)

	from := cluster.Associated(payee.PublicKey(), mint)
	transfer := token.NewTransferInstruction(10e6, from, cluster.Associated(exchange, mint), payee.PublicKey(), nil)
	must(t, cluster.SendSigned(t.Context(), payee, nil, transfer.Build()))

	if got, err := cluster.TokenBalance(t.Context(), exchange, mint); err != nil || got != before+10e6 {
		t.Errorf("the exchange has %d base units (%v), want %d", got, err, before+10e6)
	}
}

// askedSOL runs a command that must fail for lack of SOL, and returns the lamports that its error names.
func (n *payingNetwork) askedSOL(args ...string) uint64 {
	n.t.Helper()

	_, said := n.outputs(args...)

	return namedSOL(n.t, said)
}

// namedSOL returns the lamports that an error for lack of SOL names.
func namedSOL(t *testing.T, said string) uint64 {
	t.Helper()

	m := regexp.MustCompile(`(?:not enough SOL.*|opening the entries) needs \D*([\d.]+) SOL`).FindStringSubmatch(said)
	if m == nil || strings.Contains(said, "InsufficientFunds") {
		t.Fatalf("got %q, want an amount of SOL, and none of Solana's own errors", said)
	}

	lamports, err := draft.Amount(m[1], intent.Mint{Symbol: "SOL", Decimals: 9})
	must(t, err)

	return lamports
}
