package svm

import (
	"context"
	"crypto/sha256"
	"os"
	"path/filepath"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

const revision1SO = "../../program/released/vault-1.so"

// worldOf is newWorld on the program and the model of a revision.
func worldOf(t *testing.T, r vault.Revision, members int) *world {
	t.Helper()
	needs.SVM(t)

	if r == vault.LatestRevision {
		return newWorld(t, members)
	}

	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	t.Cleanup(cancel)
	so, err := filepath.Abs(revision1SO)
	must(t, err)
	cfg := Config{Dir: serverDir, Programs: map[solana.PublicKey]string{program(): so}, Control: true}
	s, err := Start(context.WithoutCancel(ctx), cfg)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })

	model := newTwin()
	model.bank = bank.NewOfRevision(r, program())
	w := worldOn(ctx, t, s, model, members)
	w.Revision = r
	return w
}

func TestTheCodeHashTellsTheRevision(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]vault.Revision{revision1SO: vault.Revision1, sharedSO: vault.LatestRevision} {
		code, err := os.ReadFile(file)
		must(t, err)
		equal(t, vault.RevisionOf(sha256.Sum256(code)), want)
		equal(t, vault.RevisionOf(model.CodeHashOf(want)), want)
	}
	equal(t, vault.Revision1.ModelText(), model.Version)
}

// The model of revision 1 does what that program does, wherever the revisions differ.
func TestRevision1AndItsModel(t *testing.T) {
	t.Parallel()
	w := worldOf(t, vault.Revision1, 1)
	w.founding.Gap = 1
	w.Addresses = vault.NewAddresses(intent.Key(program()), w.founding.Hash(program()))
	w.mint = w.makeMint("2022")
	w.Token2022 = map[intent.Key]bool{w.mint: true}
	payer, ann, gone := w.payer.PublicKey(), w.person("ann").PublicKey(), w.person("gone").PublicKey()
	w.ok(w.CreateVault(payer, w.founding), w.AddPurse(payer, w.mint), w.OpenEntry(gone, w.mint, intent.Key(ann), 1))

	own := w.depositWorks(100)
	w.fails(vault.BadData, w.DepositFor(ann, own, w.mint, intent.Key(ann), 1, 1))
	nft, from := w.newNFT("ape", "ann")
	w.fails(vault.ItemMintAuthority, w.DepositItem(ann, from, solana.TokenProgramID, nft, intent.Key(ann)))

	w.leave("ann", 1)
	equal(t, w.vaultNow().NextSlot, w.slot+1)
	w.ok(w.Withdraw(ann, own, w.mint, 1, solana.Meta(gone)))
	w.put(gone, solana.SystemProgramID, nil, 0)
	if r := w.run(w.Close(ann, gone, w.mint, 1)); !r.Failed() {
		t.Error("got rent paid to an account that cannot hold it, want the transaction refused")
	}
}

// A deposit that names an owner goes to no other's entry, whoever makes it.
func TestADepositThatNamesItsOwner(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	ann, ben, from := w.person("ann").PublicKey(), w.person("ben").PublicKey(), w.newTokens("ann", w.mint, 9)
	w.fails(vault.NotOwner, w.DepositFor(ann, from, w.mint, intent.Key(ann), 2, 4))

	w.ok(w.DepositFor(ann, from, w.mint, intent.Key(ann), 1, 4), w.DepositFor(ann, from, w.mint, intent.Key(ben), 2, 5))
	equal(t, w.entry(1).Available, 4)
	equal(t, w.entry(2).Available, 5)
}

// The model hands the same accounts to a transfer hook as the program.
func TestFurtherAccountsOfAWithdrawal(t *testing.T) {
	t.Parallel()
	w := with2022(t)
	ann, own := w.person("ann").PublicKey(), w.depositWorks(100)
	w.leave("ann", 1)

	further := make([]*solana.AccountMeta, 12)
	for i := range further {
		further[i] = solana.NewAccountMeta(key("further", i).PublicKey(), i%2 == 0, false)
	}
	w.ok(w.Withdraw(ann, own, w.mint, 1, further...))
	equal(t, w.tokens(own), 100)
}
