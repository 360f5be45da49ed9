package liars

import (
	"crypto/ed25519"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/keys"
)

const (
	// bankFunds is what a testnet gives of each mint.
	bankFunds = "1000"
	// amount is what every wish moves, and amountUnits the same in base units.
	amount      = "1"
	amountUnits = 1_000_000
	// fundsUnits is a wallet's balance when its story begins, apart from dust.
	fundsUnits = 5 * amountUnits
	// lastDecoyNonce is the highest nonce that a wish takes at an honest node.
	lastDecoyNonce = 3
)

// A wallet is the payer of one story, with a past from which the liar can quote.
type wallet struct {
	key     ed25519.PrivateKey
	address intent.Key
	order   *intent.Signed // order has paid the wallet, and can be refunded.

	// decoys have settled. Each differs from a rival of the wish in only one of wallet, key and nonce.
	decoys []*intent.Signed
}

// newWallets funds a wallet for each plot, and a spare one, so that even a single wallet has a neighbour.
func (w *world) newWallets(t *testing.T, plots []plot) []*wallet {
	var wallets []*wallet

	sheet := []string{"address,amount,mint,reference"}

	for k, p := range append(slices.Clip(plots), plot{client: "spare"}) {
		key := keyOf(p.client, p.seed)
		wallets = append(wallets, &wallet{key: key, address: publicOf(key)})
		sheet = append(sheet, fmt.Sprintf("%s,4,TUSD,funds %d", publicOf(key), k))

		if p.wish == "reprice" || p.wish == "buy" {
			sheet = append(sheet, fmt.Sprintf("%s,1,GEM,gems %d", publicOf(key), k))
		}

		for _, bidder := range p.bidders() {
			if p.wish == "lot" {
				sheet = append(sheet, fmt.Sprintf("%s,3,TUSD,bid %d", publicOf(bidder), len(sheet)))
			}
		}
	}

	w.payOut(t, sheet)
	w.settlePasts(t, wallets)
	w.gatherCrowd(t, wallets[len(plots)])

	return wallets
}

// payOut funds the bank, and pays a sheet from it.
func (w *world) payOut(t *testing.T, sheet []string) {
	home := filepath.Join(w.home, "you")
	path := filepath.Join(home, "funds.csv")
	bank := publicOf(w.bank)

	check(t, os.WriteFile(path, []byte(strings.Join(sheet, "\n")), 0o600))
	check(t, keys.WriteSolana(filepath.Join(home, "wallet.json"), w.bank))

	run := func(args ...string) {
		if said, err := paradox(t.Context(), home, args...).CombinedOutput(); err != nil {
			t.Fatalf("paradox %s: %v\n%s", strings.Join(args, " "), err, said)
		}
	}

	run("testnet", "fund", bank.String(), "--home", w.home)
	run("wallet", "deposit", bankFunds, "GEM", "--yes")
	run("wallet", "deposit", bankFunds, "TUSD", "--yes")
	until(t, "the deposits count", func() bool { return w.members[0].balance(t, bank) > 0 })
	run("payout", path, "--allow-similar", "--open-entries", "--yes")

	nonce, err := w.members[0].Nonce(t.Context(), bank, bank)
	check(t, err)
	w.bankNonce.Store(nonce.Next - 1)
}

// settlePasts gives each wallet its order and its decoys. For those, a wallet makes the key of the next one its
// session key.
func (w *world) settlePasts(t *testing.T, wallets []*wallet) {
	var first, second []*intent.Signed

	bank := publicOf(w.bank)
	pay := func(amount string, to intent.Key) drafting {
		return func(b *draft.Builder) (*intent.Intent, error) { return b.Pay(w.net, amount, "TUSD", to.String()) }
	}

	for k, owner := range wallets {
		next := wallets[(k+1)%len(wallets)]
		session := w.sign(t, owner.address, owner.key, 1, func(b *draft.Builder) (*intent.Intent, error) {
			return b.Session(w.net, next.address.String(), "1", "TUSD", []string{"pay"})
		})

		owner.order = w.sign(t, bank, w.bank, w.bankNonce.Add(1), pay(amount, owner.address))
		owner.decoys = append(owner.decoys, session)
		first = append(first, session, owner.order)
	}

	w.bring(t, client.Settled, first...)

	for k, owner := range wallets {
		next := wallets[(k+1)%len(wallets)]

		for nonce := uint64(2); nonce <= lastDecoyNonce; nonce++ {
			dust := w.sign(t, owner.address, next.key, nonce, pay("0.000001", bank))
			owner.decoys = append(owner.decoys, dust)
			next.decoys = append(next.decoys, dust)
			second = append(second, dust)
		}
	}

	w.bring(t, client.Settled, second...)
}
