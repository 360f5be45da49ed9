package svm_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"math"
	"path/filepath"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
)

// lookupTable is the data of a lookup table without an authority, which nothing can change any more (solana_address_lookup_table_interface).
func lookupTable(keys ...solana.PublicKey) []byte {
	b := binary.LittleEndian.AppendUint32(nil, 1)
	b = binary.LittleEndian.AppendUint64(b, math.MaxUint64) // the slot of its deactivation: none
	b = append(b, make([]byte, 56-len(b))...)
	for _, k := range keys {
		b = append(b, k[:]...)
	}
	return b
}

// Wallets and aggregators name accounts in lookup tables. A deposit whose accounts all stand in one, the vault among them, is counted like any other.
func TestADepositThroughALookupTable(t *testing.T) {
	needs.SVM(t)
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), clientTimeout)
	defer cancel()
	program := key(77).PublicKey()
	so, err := filepath.Abs("../../program/vault.so")
	must(t, err)
	s, err := svm.Start(ctx, svm.Config{Dir: "../../program/svm", Programs: map[solana.PublicKey]string{program: so}, SlotTime: slotTime, Control: true})
	must(t, err)
	defer s.Close()

	r := newRun(ctx, t, s.URL(), program)
	defer r.client.Close()
	r.found()
	r.watch, err = watch.New(watch.Config{File: r.file, RPC: r.client, Store: &memStore{}, Poll: slotTime})
	must(t, err)
	done := make(chan struct{})
	go func() { defer close(done); _ = r.watch.Run(ctx) }()
	defer func() { cancel(); <-done }()
	const before = 1 + 2*walletsInRun
	r.seen(before)

	owner, mint := key(walletKeys), pub(mintKey)
	at := chain.Addresses(r.file)
	source := at.Associated(owner.PublicKey(), mint)
	must(t, r.wallet.Give(ctx, key(payerKey), owner.PublicKey(), solana.LAMPORTS_PER_SOL, []wallet.Tokens{{Mint: mint, Amount: 70}}))
	deposit := at.Deposit(owner.PublicKey(), source, mint, r.entry[pub(walletKeys)], 70)
	var keys solana.PublicKeySlice
	for _, m := range deposit.Accounts() {
		if !m.IsSigner {
			keys = append(keys, m.PublicKey)
		}
	}

	table := key(78).PublicKey()
	must(t, s.SetAccounts(ctx, svm.Account{Key: table, Owner: solana.AddressLookupTableProgramID, Lamports: solana.LAMPORTS_PER_SOL, Data: lookupTable(keys...)}))
	h, err := r.client.GetLatestBlockhash(ctx, rpc.CommitmentConfirmed)
	must(t, err)
	tx, err := solana.NewTransaction([]solana.Instruction{deposit}, h.Value.Blockhash, solana.TransactionPayer(owner.PublicKey()),
		solana.TransactionAddressTables(map[solana.PublicKey]solana.PublicKeySlice{table: keys}))
	must(t, err)
	_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &owner })
	must(t, err)
	raw, err := tx.MarshalBinary()
	must(t, err)
	if bytes.Contains(raw, at.Vault[:]) {
		t.Fatal("the transaction names the vault itself, want it in the table alone")
	}

	_, err = r.client.SendRawTransactionWithOpts(ctx, raw, rpc.TransactionOpts{})
	must(t, err)
	r.seen(before + 1)
	events, err := r.watch.Events(before, before+1)
	must(t, err)
	if len(events) != 1 || events[0].Tag != ledger.EventDeposit || events[0].Amount != 70 {
		t.Errorf("got the events %+v, want a deposit of 70", events)
	}
}
