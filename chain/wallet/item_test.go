package wallet_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// TestAnItemsLife goes from a new token of supply one into the vault and out of it. The owner has no SOL: another pays, and the owner gets the rent.
func TestAnItemsLife(t *testing.T) {
	t.Parallel()

	_, client := start(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	program, f := localnet.DefaultVaultProgram(), founding()
	payer, owner, mint := key(1), key(7), key(2)
	who, m := intent.Key(owner.PublicKey()), intent.Key(mint.PublicKey())
	w := wallet.New(wallet.Config{RPC: client, Addresses: vault.NewAddresses(intent.Key(program), f.Hash(program))})
	must(t, w.Airdrop(ctx, 10*solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	must(t, w.CreateVaultBy(ctx, payer, f))

	if _, err := w.Item(ctx, who, m); !errors.Is(err, wallet.ErrNoMint) {
		t.Errorf("an item without a mint: got %v, want %v", err, wallet.ErrNoMint)
	}
	must(t, w.CreateItem(ctx, payer, mint, owner.PublicKey()))
	i, err := w.Item(ctx, who, m)
	must(t, err)
	if err := i.Check(); err != nil || i.Tokens != 1 || i.Vault != nil {
		t.Fatalf("a new item is %+v, %v, want it outside the vault and fit for it", i, err)
	}

	must(t, w.DepositItemBy(ctx, payer, owner, i))
	must(t, w.RequestItemBy(ctx, payer, owner, m))
	must(t, w.CancelItemBy(ctx, payer, owner, m))
	must(t, w.RequestItemBy(ctx, payer, owner, m))
	i, err = w.Item(ctx, who, m)
	must(t, err)
	if i.Vault == nil || i.Vault.Owner != who || i.Tokens != 0 || i.Entry().Requested != 1 {
		t.Fatalf("the item is %+v, in the vault %+v, want it there, requested by its owner", i, i.Vault)
	}

	for err = w.WithdrawItemBy(ctx, payer, owner, i); err != nil; err = w.WithdrawItemBy(ctx, payer, owner, i) {
		if fe := new(wallet.FailedError); !errors.As(err, &fe) || fe.Code != vault.Locked {
			t.Fatalf("withdrawing before the delay has passed: got %v, want %v", err, vault.Locked)
		}
	}
	i, err = w.Item(ctx, who, m)
	must(t, err)
	if i.Vault != nil || i.Tokens != 1 {
		t.Fatalf("the item is %+v, want it with its owner", i)
	}
	rent, err := w.ItemRent(ctx)
	must(t, err)
	if got, err := w.Lamports(ctx, owner.PublicKey()); err != nil || got != rent {
		t.Errorf("the owner has %d lamports, %v, want the rent of %d", got, err, rent)
	}
}
