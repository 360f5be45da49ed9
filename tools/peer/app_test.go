package main

import (
	"bytes"
	"testing"

	dbm "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/crypto/ed25519"
)

// A bank is an app with two funded wallets, of which the first pays the second.
type bank struct {
	*app
	t            testing.TB
	payer, payee ed25519.PrivKey
}

func newBank(t testing.TB, byWallet bool) *bank {
	t.Helper()

	wallets := newWallets(2)
	genesis, err := newGenesis(wallets)
	if err != nil {
		t.Fatal(err)
	}

	b := &bank{app: newApp(dbm.NewMemDB(), byWallet), t: t, payer: wallets[0], payee: wallets[1]}
	if _, err := b.InitChain(t.Context(), &abci.InitChainRequest{AppStateBytes: genesis.AppState}); err != nil {
		t.Fatal(err)
	}
	return b
}

func (b *bank) pay(signer ed25519.PrivKey, amount, nonce uint64) []byte {
	b.t.Helper()
	tx, err := payment{from: publicOf(b.payer), to: publicOf(b.payee), amount: amount, nonce: nonce}.sign(signer)
	if err != nil {
		b.t.Fatal(err)
	}
	return tx
}

func (b *bank) check(tx []byte, kind abci.CheckTxType) uint32 {
	b.t.Helper()
	r, err := b.CheckTx(b.t.Context(), &abci.CheckTxRequest{Tx: tx, Type: kind})
	if err != nil {
		b.t.Fatal(err)
	}
	return r.Code
}

// block executes and commits a block of one transaction.
func (b *bank) block(tx []byte) *abci.ExecTxResult {
	b.t.Helper()
	r, err := b.FinalizeBlock(b.t.Context(), &abci.FinalizeBlockRequest{Txs: [][]byte{tx}, Height: b.height + 1})
	if err == nil {
		_, err = b.Commit(b.t.Context(), &abci.CommitRequest{})
	}
	if err != nil {
		b.t.Fatal(err)
	}
	return r.TxResults[0]
}

func TestAPaymentIsVerifiedOnceAndStored(t *testing.T) {
	b := newBank(t, true)
	tx := b.pay(b.payer, 7, 0)
	checked, rechecked := b.check(tx, abci.CHECK_TX_TYPE_CHECK), b.check(tx, abci.CHECK_TX_TYPE_RECHECK)
	if executed := b.block(tx).Code; checked != 0 || rechecked != 0 || executed != 0 {
		t.Fatalf("got the codes %d, %d and %d, want 0 each time", checked, rechecked, executed)
	}
	if got := b.counted(); got.Verified != 1 || got.Paid != 1 || got.Executed.IsZero() {
		t.Errorf("got %+v, want one verification, one payment and its time", got)
	}

	for wallet, want := range map[key]account{
		publicOf(b.payer): {balance: openingBalance - 7, base: 1},
		publicOf(b.payee): {balance: openingBalance + 7},
	} {
		if got, err := b.db.Get(wallet[:]); err != nil || !bytes.Equal(got, want.encode()) {
			t.Errorf("got the stored account %x and %v, want %x", got, err, want.encode())
		}
	}
}

func TestInvalidPaymentsAreRefused(t *testing.T) {
	b := newBank(t, true)
	for _, nonce := range []uint64{2, 0} {
		if code := b.block(b.pay(b.payer, 1, nonce)).Code; code != 0 {
			t.Fatalf("nonce %d: got code %d, want 0", nonce, code)
		}
	}

	for name, tx := range map[string][]byte{
		"another's signature":           b.pay(b.payee, 1, 1),
		"more than the balance":         b.pay(b.payer, openingBalance, 1),
		"a used nonce below the window": b.pay(b.payer, 5, 0),
		"a used nonce in the window":    b.pay(b.payer, 5, 2),
		"a nonce beyond the window":     b.pay(b.payer, 5, 1+nonceWindow),
		"a short transaction":           b.pay(b.payer, 1, 1)[:paymentBytes-1],
	} {
		checked, executed := b.check(tx, abci.CHECK_TX_TYPE_CHECK), b.block(tx).Code
		if checked != codeRefused || executed != codeRefused {
			t.Errorf("%s: got the codes %d and %d, want %d twice", name, checked, executed, codeRefused)
		}
	}
}

func TestOnlyTheFullFormIndexesByWallet(t *testing.T) {
	for byWallet, want := range map[bool]int{true: 1, false: 0} {
		b := newBank(t, byWallet)
		if got := len(b.block(b.pay(b.payer, 1, 0)).Events); got != want {
			t.Errorf("by wallet: %t; got %d events, want %d", byWallet, got, want)
		}
	}
}

func FuzzNoTransactionMakesMoney(f *testing.F) {
	seed := newBank(f, true)
	f.Add(seed.pay(seed.payer, 1, 0))
	f.Add(make([]byte, paymentBytes))

	f.Fuzz(func(t *testing.T, tx []byte) {
		b := newBank(t, true)
		b.block(tx)
		if got := b.accounts[publicOf(b.payer)].balance + b.accounts[publicOf(b.payee)].balance; got != 2*openingBalance {
			t.Errorf("got balances of %d together, want %d", got, 2*openingBalance)
		}
	})
}
