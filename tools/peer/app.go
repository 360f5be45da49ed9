package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	dbm "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"
)

const (
	// openingBalance covers all payments of a wallet in a run.
	openingBalance = 1 << 30
	// codeRefused is the result of a transaction that is not a valid payment.
	codeRefused = 1
)

// An app is a small payments application. It verifies each signature once, checks nonce and balance, and writes
// the changed accounts with a sync. Its shortcuts favour CometBFT: all accounts stay in memory, and its hash
// chains the changed accounts without a Merkle tree. It is never restarted, so it does not read them back.
type app struct {
	abci.BaseApplication
	db dbm.DB
	// byWallet makes CometBFT index each payment by payer and payee.
	byWallet bool

	mu       sync.Mutex
	accounts map[key]*account
	changed  map[key]bool
	// verified has the hashes of the transactions with a valid signature, from CheckTx until their block.
	verified map[[sha256.Size]byte]bool
	height   int64
	hash     []byte
	counts   counts
}

// counts has the numbers of signatures that an app has verified, and of payments that it has executed.
type counts struct {
	Verified, Paid int
	// Executed is when the latest block with payments was executed.
	Executed time.Time
}

func newApp(db dbm.DB, byWallet bool) *app {
	return &app{
		db: db, byWallet: byWallet,
		accounts: map[key]*account{}, changed: map[key]bool{}, verified: map[[sha256.Size]byte]bool{},
	}
}

// InitChain funds the wallets whose keys the genesis has.
func (a *app) InitChain(_ context.Context, r *abci.InitChainRequest) (*abci.InitChainResponse, error) {
	var wallets [][]byte
	if err := json.Unmarshal(r.AppStateBytes, &wallets); err != nil {
		return nil, fmt.Errorf("reading the wallets of the genesis: %w", err)
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	for _, w := range wallets {
		a.accounts[key(w)] = &account{balance: openingBalance}
		a.changed[key(w)] = true
	}
	return &abci.InitChainResponse{}, nil
}

// CheckTx admits a payment to the mempool. A recheck does not verify the signature again.
func (a *app) CheckTx(_ context.Context, r *abci.CheckTxRequest) (*abci.CheckTxResponse, error) {
	p, ok := parse(r.Tx)
	a.mu.Lock()
	ok = ok && a.allows(p)
	a.mu.Unlock()

	if !ok || r.Type != abci.CHECK_TX_TYPE_RECHECK && !a.verifyOnce(r.Tx, sha256.Sum256(r.Tx)) {
		return &abci.CheckTxResponse{Code: codeRefused}, nil
	}
	return &abci.CheckTxResponse{GasWanted: 1}, nil
}

// allows reports whether both wallets exist and the payer can make the payment. The caller holds a.mu.
func (a *app) allows(p payment) bool {
	payer := a.accounts[p.from]
	return payer != nil && a.accounts[p.to] != nil && payer.allows(p)
}

// verifyOnce verifies a signature, unless this app has found it valid before.
func (a *app) verifyOnce(tx []byte, id [sha256.Size]byte) bool {
	a.mu.Lock()
	known := a.verified[id]
	a.mu.Unlock()
	if known {
		return true
	}

	ok := verify(tx)

	a.mu.Lock()
	defer a.mu.Unlock()
	a.counts.Verified++
	if ok {
		a.verified[id] = true
	}
	return ok
}

// FinalizeBlock executes the payments of a block.
func (a *app) FinalizeBlock(_ context.Context, r *abci.FinalizeBlockRequest) (*abci.FinalizeBlockResponse, error) {
	results := make([]*abci.ExecTxResult, len(r.Txs))
	for i, tx := range r.Txs {
		results[i] = a.execute(tx)
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	a.height = r.Height
	if len(a.changed) > 0 {
		h := sha256.New()
		h.Write(a.hash)

		for _, k := range slices.SortedFunc(maps.Keys(a.changed), func(x, y key) int { return bytes.Compare(x[:], y[:]) }) {
			h.Write(k[:])
			h.Write(a.accounts[k].encode())
		}

		a.hash = h.Sum(nil)
		a.counts.Executed = time.Now()
	}
	return &abci.FinalizeBlockResponse{TxResults: results, AppHash: a.hash}, nil
}

func (a *app) execute(tx []byte) *abci.ExecTxResult {
	id := sha256.Sum256(tx)
	p, ok := parse(tx)
	ok = ok && a.verifyOnce(tx, id)

	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.verified, id)
	if !ok || !a.allows(p) {
		return &abci.ExecTxResult{Code: codeRefused}
	}
	a.accounts[p.from].debit(p)
	a.accounts[p.to].balance += p.amount
	a.changed[p.from] = true
	a.changed[p.to] = true
	a.counts.Paid++

	if !a.byWallet {
		return &abci.ExecTxResult{}
	}
	return &abci.ExecTxResult{Events: []abci.Event{{Type: "pay", Attributes: []abci.EventAttribute{
		{Key: "from", Value: hex.EncodeToString(p.from[:]), Index: true},
		{Key: "to", Value: hex.EncodeToString(p.to[:]), Index: true},
	}}}}
}

// Commit writes the changed accounts, and waits for the disk.
func (a *app) Commit(context.Context, *abci.CommitRequest) (*abci.CommitResponse, error) {
	batch := a.db.NewBatch()
	a.mu.Lock()
	err := batch.Set([]byte("head"), append(binary.BigEndian.AppendUint64(nil, uint64(a.height)), a.hash...))
	for k := range a.changed {
		err = errors.Join(err, batch.Set(k[:], a.accounts[k].encode()))
	}
	clear(a.changed)
	a.mu.Unlock()

	return &abci.CommitResponse{}, errors.Join(err, batch.WriteSync(), batch.Close())
}

func (a *app) counted() counts {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.counts
}
