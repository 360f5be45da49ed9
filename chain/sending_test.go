package chain_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/ledger"
)

// recording is a client that keeps the transactions that it is given, and sends none.
type recording struct {
	chain.Client
	mu   sync.Mutex
	sent []*solana.Transaction
}

func (r *recording) SendRawTransactionWithOpts(
	_ context.Context, raw []byte, _ rpc.TransactionOpts,
) (solana.Signature, error) {
	tx, err := solana.TransactionFromBytes(raw)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sent = append(r.sent, tx)
	return solana.Signature{}, err
}

// priority is Agave's rank of a transaction (core/src/transaction_priority.rs of 4.2.2).
func priority(tx *solana.Transaction) uint64 {
	limits := tx.Message.TransactionConfig
	cost, data := 720+uint64(*limits.ComputeUnitLimit)+uint64(*limits.LoadedAccountsDataSizeLimit)/32768*8, 0
	for _, k := range tx.Message.AccountKeys {
		if writes, _ := tx.IsWritable(k); writes {
			cost += 300
		}
	}
	for _, ix := range tx.Message.Instructions {
		data += len(ix.Data)
	}
	return (*limits.PriorityFee + 2500) * 1_000_000 / (cost + uint64(data/4) + 1)
}

func TestWhatIsSentTogetherRanksInOrder(t *testing.T) { virtual(whatIsSentTogetherRanksInOrder)(t) }

func whatIsSentTogetherRanksInOrder(t *testing.T) {
	w := newWorld(t, 4, 2)
	r := &recording{Client: w.rpc}
	z, err := settle.New(settle.Config{File: w.file, RPC: r, Store: &memStore{}, Payer: key(keyPayer), Poll: time.Hour})
	must(t, err)
	must(t, w.net.Advance(40))
	chunks := w.transferInPieces(firstWallet, firstWallet+1, 40)
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), w.cutNow(), chunks, 3)))
	stop := w.run(z.Run)
	w.poll("three are sent", func() bool { st, _ := z.Status(1); return st.Transactions >= 3 })
	stop()

	for i, tx := range r.sent[1:] {
		if before, own := priority(r.sent[i]), priority(tx); before <= own {
			t.Errorf("transaction %d: got priority %d, want less than the %d of the one before", i+1, own, before)
		}
	}
	if fee := *r.sent[0].Message.TransactionConfig.PriorityFee; fee > 2000 {
		t.Errorf("got a priority fee of %d lamports on a quiet cluster, want at most 2000", fee)
	}
}

// cutNow returns the vault's newest event.
func (w *world) cutNow() ledger.Cut {
	v, err := w.vaultNow()
	must(w.t, err)
	return ledger.Cut{Number: v.EventNumber, Hash: v.EventHash}
}

func TestASettlerCountsNoSendThatWasRefused(t *testing.T) {
	virtual(aSettlerCountsNoSendThatWasRefused)(t)
}

func aSettlerCountsNoSendThatWasRefused(t *testing.T) {
	w := newWorld(t, 4, 2)
	p := w.proxy(rpctest.Faults{Refuse: 1, Refusal: rpctest.HeliusLimit(), Methods: []string{"sendTransaction"}})
	pool := w.pool(p, endpoints.Config{Patience: time.Millisecond})
	z, err := settle.New(settle.Config{File: w.file, RPC: pool, Store: &memStore{}, Payer: key(keyPayer),
		Poll: 10 * time.Millisecond})
	must(t, err)
	chunks := w.transfer(firstWallet, firstWallet+1, 1)
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), w.cutNow(), chunks, 3)))
	w.run(z.Run)

	var st settle.Status
	w.poll("the send is refused", func() bool { st, _ = z.Status(1); return st.LastError != "" })
	if st.Transactions != 0 || len(st.Signatures) != 0 {
		t.Errorf("got %d transactions and signatures %v, want none", st.Transactions, st.Signatures)
	}

	p.Set(rpctest.Faults{})
	w.poll("the height is settled", func() bool { st, _ = z.Status(1); return st.Stage == settle.StageSettled })
}

// A node that restarts while the vault cannot be followed has a watcher that knows no account.
func TestASettlerNeedsNoHealthyWatcher(t *testing.T) { virtual(aSettlerNeedsNoHealthyWatcher)(t) }

func aSettlerNeedsNoHealthyWatcher(t *testing.T) {
	w := newWorld(t, 4, 2)
	store := &memStore{}
	z := w.settler(store, w.watcher(store))
	chunks := w.transfer(firstWallet, firstWallet+1, 1)
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), w.cutNow(), chunks, 3)))
	w.run(z.Run)

	w.poll("the height is settled", func() bool { v, err := w.vaultNow(); return err == nil && v.Height == 1 })
}
