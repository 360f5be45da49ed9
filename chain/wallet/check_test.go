package wallet_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	computebudget "github.com/gagliardetto/solana-go/programs/compute-budget"
	"github.com/gagliardetto/solana-go/programs/system"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A wallet signs what it asked a node for, and refuses a transaction that is anything else.
func TestCheckMove(t *testing.T) {
	at, _, moves := vectorMoves(t)
	other := intent.Key(key(9).PublicKey())
	for i, m := range moves {
		ixs, err := m.Instructions(at)
		must(t, err)
		build := func(ixs ...solana.Instruction) []byte {
			raw, err := wallet.UnsignedBytes(solana.Hash{4}, solana.PublicKey(m.Wallet), ixs...)
			must(t, err)
			return raw
		}
		if err := wallet.CheckMove(at, m, build(ixs...)); err != nil {
			t.Errorf("%s: got %v, want no error", m.Tag, err)
		}

		for name, raw := range map[string][]byte{
			"nothing":             nil,
			"no instruction":      build(),
			"a transfer beside":   build(append(ixs, system.NewTransferInstruction(1, key(7).PublicKey(), key(8).PublicKey()).Build())...),
			"a fee of any size":   build(append(ixs, computebudget.NewSetComputeUnitPriceInstruction(1<<50).Build())...),
			"the same move twice": build(append(ixs, ixs...)...),
		} {
			if err := wallet.CheckMove(at, m, raw); !errors.Is(err, wallet.ErrOtherMove) {
				t.Errorf("%s, with %s: got %v, want %v", m.Tag, name, err, wallet.ErrOtherMove)
			}
		}

		changed := []wallet.Move{moves[(i+3)%len(moves)], m, m}
		changed[1].Wallet, changed[2].Mint = other, other
		switch m.Tag {
		case vault.TagOpenEntry:
			changed = append(changed, m)
			changed[3].Owner = other
		case vault.TagDeposit, vault.TagRequest, vault.TagCancel, vault.TagWithdraw: // an item has no entry
			changed = append(changed, m)
			changed[3].Entry++
		}

		if m.Amount > 0 {
			changed = append(changed, m)
			changed[4].Amount++
		}

		for _, c := range changed {
			if err := wallet.CheckMove(at, c, build(ixs...)); !errors.Is(err, wallet.ErrOtherMove) {
				t.Errorf("%s as %+v: got %v, want %v", m.Tag, c, err, wallet.ErrOtherMove)
			}
		}
	}
}

// What people paste instead of a wallet's address is refused, because an entry of it could never be emptied.
func TestCheckOwner(t *testing.T) {
	w := newWorld(t)
	me := w.owner.PublicKey()
	for _, owner := range []intent.Key{intent.Key(me), intent.Key(key(99).PublicKey())} {
		if err := w.client.CheckOwner(t.Context(), owner); err != nil {
			t.Errorf("%s: got %v, want no error", owner, err)
		}
	}

	for want, owner := range map[string]intent.Key{
		"its wallet is " + me.String(): intent.Key(w.at.Associated(me, w.mint)),
		"is a mint":                    w.mint,
		"is a program":                 intent.Key(w.at.Program),
		"System program":               {},
	} {
		if err := w.client.CheckOwner(t.Context(), owner); !errors.Is(err, wallet.ErrNoWallet) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %v with %q", owner, err, wallet.ErrNoWallet, want)
		}
	}
}

func TestAccountsOfTheVaultAreNotWallets(t *testing.T) {
	w := newWorld(t)
	purse, _ := w.at.Purse(w.mint)
	tokens, _ := w.at.Tokens(purse)
	page, _ := w.at.Page(purse, 0)

	for name, address := range map[string]solana.PublicKey{
		"vault": w.at.Vault, "purse": purse, "token account": tokens, "page": page, "program": w.at.Program,
	} {
		owner := intent.Key(address)
		unfit, err := w.client.CheckSigners(t.Context(), []intent.Key{owner})
		must(t, err)

		for _, err := range []error{unfit[owner], w.client.CheckNotLost(t.Context(), owner)} {
			if !errors.Is(err, wallet.ErrVaultAccount) || !errors.Is(err, wallet.ErrNoWallet) {
				t.Errorf("the %s: got %v, want %v", name, err, wallet.ErrVaultAccount)
			}
		}
	}

	multisig, _, err := solana.FindProgramAddress([][]byte{[]byte("treasury")}, key(98).PublicKey())
	must(t, err)
	must(t, w.client.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, multisig))
	must(t, w.client.CheckOwner(t.Context(), intent.Key(multisig)))
	must(t, w.client.CheckNotLost(t.Context(), intent.Key(w.at.Associated(w.owner.PublicKey(), w.mint))))
}
