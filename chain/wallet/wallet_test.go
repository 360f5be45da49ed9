package wallet_test

import (
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

func key(n uint64) solana.PrivateKey {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], n)
	return solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
}

func start(t *testing.T) (*localnet.Server, *rpc.Client) {
	t.Helper()
	config := localnet.Config{Dir: t.TempDir(), SlotTime: 5 * time.Millisecond, HashSlots: 2000}
	s, err := localnet.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	c := rpc.New(s.URL())
	t.Cleanup(func() {
		c.Close()
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s, c
}

func founding() *vault.Founding {
	f := &vault.Founding{WithdrawDelay: 1, DropTime: 100, Gap: 2, FeeOwner: intent.Key(key(99).PublicKey())}
	for i := range uint64(4) {
		f.Members = append(f.Members, vault.Member{Key: intent.Key(key(100 + i).PublicKey()), Weight: 1})
	}
	f.Threshold = vault.Threshold(f.Members)
	return f
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestAWalletsLife goes from nothing to money in the vault and back, for many wallets at once.
func TestAWalletsLife(t *testing.T) {
	t.Parallel()

	_, client := start(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	program := localnet.DefaultVaultProgram()
	f := founding()
	a := vault.NewAddresses(intent.Key(program), f.Hash(program))
	w := wallet.New(wallet.Config{RPC: client, Addresses: a})
	payer, mint := key(1), key(2)
	m := intent.Key(mint.PublicKey())
	must(t, w.Airdrop(ctx, 1000*solana.LAMPORTS_PER_SOL, payer.PublicKey()))

	must(t, w.CreateMintBy(ctx, payer, mint, 6))
	must(t, w.CreateMintBy(ctx, payer, mint, 6))
	must(t, w.CreateVaultBy(ctx, payer, f))
	must(t, w.CreateVaultBy(ctx, payer, f))
	must(t, w.AddPurseBy(ctx, payer, m))
	const n = 1100
	var owners []intent.Key
	var grants []wallet.Grant
	for i := range uint64(n) {
		k := key(1000 + i).PublicKey()
		owners, grants = append(owners, intent.Key(k)), append(grants, wallet.Grant{Owner: k, Amount: 100 + i})
	}

	must(t, w.Mint(ctx, payer, m, grants))
	of, err := w.OpenEntriesBy(ctx, payer, m, owners)
	must(t, err)
	if len(of) != n {
		t.Fatalf("got %d entries, want %d, one per owner", len(of), n)
	}
	var deposits []wallet.EntryAmount
	for i := range uint64(n) {
		deposits = append(deposits, wallet.EntryAmount{Owner: key(1000 + i), Entry: of[owners[i]], Amount: 100 + i})
	}

	must(t, w.Deposit(ctx, payer, m, deposits))
	entries, err := w.Entries(ctx, m)
	must(t, err)
	for i, k := range owners {
		if e := entries[of[k]]; e.Owner != k || e.Available != 100+uint64(i) {
			t.Fatalf("entry %d is %+v, want %d available for %s", of[k], e, 100+i, k)
		}
	}

	must(t, w.Request(ctx, payer, m, []wallet.EntryAmount{{Owner: key(1000), Entry: of[owners[0]], Amount: 60}}))
	for err = w.Withdraw(ctx, payer, m, key(1000), of[owners[0]]); err != nil; err = w.Withdraw(ctx, payer, m, key(1000), of[owners[0]]) {
		if fe := new(wallet.FailedError); !errors.As(err, &fe) || fe.Code != vault.Locked {
			t.Fatalf("withdrawing before the delay has passed: got %v, want %v", err, vault.Locked)
		}
	}
	got, err := w.TokenBalance(ctx, key(1000).PublicKey(), m)
	must(t, err)
	if got != 60 {
		t.Fatalf("withdrew %d, want 60", got)
	}
}

// TestAWalletWithAMintOfToken2022 deposits and withdraws tokens of the other token program.
func TestAWalletWithAMintOfToken2022(t *testing.T) {
	_, client := start(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	program, f := localnet.DefaultVaultProgram(), founding()
	payer, owner, mint := key(1), key(7), key(2)
	m := intent.Key(mint.PublicKey())

	a := vault.NewAddresses(intent.Key(program), f.Hash(program))
	a.Token2022 = map[intent.Key]bool{m: true}
	w := wallet.New(wallet.Config{RPC: client, Addresses: a})
	must(t, w.Airdrop(ctx, 10*solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	must(t, w.CreateMintBy(ctx, payer, mint, 6))
	must(t, w.CreateVaultBy(ctx, payer, f))
	must(t, w.AddPurseBy(ctx, payer, m))

	must(t, w.Mint(ctx, payer, m, []wallet.Grant{{Owner: owner.PublicKey(), Amount: 100}}))
	of, err := w.OpenEntriesBy(ctx, payer, m, []intent.Key{intent.Key(owner.PublicKey())})
	must(t, err)
	entry := wallet.EntryAmount{Owner: owner, Entry: of[intent.Key(owner.PublicKey())], Amount: 100}
	must(t, w.Deposit(ctx, payer, m, []wallet.EntryAmount{entry}))
	entry.Amount = 60
	must(t, w.Request(ctx, payer, m, []wallet.EntryAmount{entry}))

	for err = w.Withdraw(ctx, payer, m, owner, entry.Entry); err != nil; err = w.Withdraw(ctx, payer, m, owner, entry.Entry) {
		if fe := new(wallet.FailedError); !errors.As(err, &fe) || fe.Code != vault.Locked {
			t.Fatalf("withdrawing before the delay has passed: got %v, want %v", err, vault.Locked)
		}
	}
	got, err := w.TokenBalance(ctx, owner.PublicKey(), m)
	must(t, err)
	if got != 60 {
		t.Fatalf("withdrew %d, want 60", got)
	}

	// Wallets list a person's tokens by their program.
	list, err := client.GetTokenAccountsByOwner(ctx, owner.PublicKey(), &rpc.GetTokenAccountsConfig{ProgramId: &solana.Token2022ProgramID}, nil)
	must(t, err)
	if len(list.Value) != 1 || list.Value[0].Pubkey != w.Associated(owner.PublicKey(), m) {
		t.Errorf("got the token accounts %v, want the associated one", list.Value)
	}
	supply, err := client.GetTokenSupply(ctx, mint.PublicKey(), rpc.CommitmentConfirmed)
	must(t, err)
	if supply.Value.UiAmountString != "0.0001" {
		t.Errorf("got a supply of %s, want 0.0001", supply.Value.UiAmountString)
	}
}
