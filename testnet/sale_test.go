package testnet

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"path/filepath"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/testnet/sale"
)

// On the Solana VM, with the program's own bytes, a deposited item is sold between running nodes, and its buyer withdraws it.
func TestADepositedItemIsSoldOnTheSolanaVM(t *testing.T) {
	needs.SVM(t)
	t.Parallel()

	ctx, cancel := context.WithTimeout(t.Context(), bothChains)
	defer cancel()
	var out bytes.Buffer
	o := upOptions(asNodes(t), filepath.Join(t.TempDir(), "home"), 1)
	o.Chain, o.Out, o.WithdrawDelay = SVM, &out, 2*time.Second // no height settles after the sale, which would end the wait sooner

	o.ended = func(ctx context.Context, r *running, _ *driver) error {
		item := solana.PrivateKey(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize)))
		people := r.settings.wallets().Funded()
		s := &sale.Sale{
			Chain: r.bank.client, Node: r.nodes[0], Net: r.file.Intents(), Payer: r.bank.payer, Item: item,
			Seller: people[0].Key, Buyer: people[1].Key, Price: "2.5", Mint: "TUSD",
		}

		if err := s.Deposit(ctx); err != nil {
			return err
		}
		ask, err := s.Offer(ctx)
		if err != nil {
			return err
		}
		if _, err := s.Buy(ctx, ask); err != nil {
			return err
		}
		if err := s.Withdraw(ctx); err != nil {
			return err
		}

		buyer := people[1].Public()
		i, err := r.bank.client.Item(ctx, buyer, intent.Key(s.Item.PublicKey()))
		if err == nil && (i.Vault != nil || i.Tokens != 1) {
			t.Errorf("got %+v, want the token with the buyer %s", i, buyer)
		}
		return err
	}
	if _, err := Up(ctx, o); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
}
