package chain_test

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// firstOfThree returns a faulty source and two honest ones.
func firstOfThree(faulty, honest chain.Client) []chain.Source {
	return []chain.Source{{Name: "faulty", RPC: faulty}, {Name: "b", RPC: honest}, {Name: "c", RPC: honest}}
}

// hashless is an endpoint whose account is ahead of all others, with an event hash of zeros.
type hashless struct{ chain.Client }

func (h hashless) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, o *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	r, err := h.Client.GetMultipleAccountsWithOpts(ctx, keys, o)
	if err != nil {
		return nil, err
	}

	v, err := vault.DecodeVault(r.Value[0].Data.GetBinary())
	if err != nil {
		return nil, err
	}

	v.EventNumber++
	v.EventHash = intent.Hash{}
	r.Context.Slot += 1000
	r.Value[0].Data = rpc.DataBytesOrJSONFromBytes(v.Encode())

	return r, nil
}

func TestAnEventHashOfZerosCrashesNoWatcher(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		x := w.watcherOf(&memStore{}, nil, firstOfThree(hashless{Client: w.rpc}, w.rpc)...)
		w.run(x.Run)
		w.seen(x, 3)
	})(t)
}

// doubling is an endpoint that shows the last instruction of each transaction twice.
type doubling struct{ chain.Client }

func (d doubling) GetTransaction(
	ctx context.Context, sig solana.Signature, o *rpc.GetTransactionOpts,
) (*rpc.GetTransactionResult, error) {
	r, err := d.Client.GetTransaction(ctx, sig, o)
	if err != nil {
		return nil, err
	}

	tx, err := r.Transaction.GetTransaction()
	if err != nil {
		return nil, err
	}

	last := len(tx.Message.Instructions) - 1
	ix := tx.Message.Instructions[last]
	again := rpc.CompiledInstruction{ProgramIDIndex: ix.ProgramIDIndex, Accounts: ix.Accounts, Data: ix.Data}
	group := rpc.InnerInstruction{Index: uint16(last), Instructions: []rpc.CompiledInstruction{again}}
	r.Meta.InnerInstructions = append(r.Meta.InnerInstructions, group)

	return r, nil
}

func TestATransactionThatPassesTheAccountsStopsNoWatcher(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		store := &memStore{}
		x := w.watcher(store)
		stop := w.run(x.Run)
		w.seen(x, 3)
		stop()
		w.more(1)

		p := w.proxy(rpctest.Faults{})
		x = w.watcherOf(store, nil, firstOfThree(doubling{Client: w.sources(p)[0].RPC}, w.rpc)...)
		w.run(x.Run)
		w.polled(p, 100)

		if got := headOf(x).Number; got != 4 {
			t.Errorf("got event %d and the error %v, want event 4", got, x.Err())
		}
	})(t)
}

// deserting is an endpoint that lists once, with an invented transaction after the oldest.
type deserting struct {
	chain.Client

	listed atomic.Bool
}

func (d *deserting) GetSignaturesForAddressWithOpts(
	ctx context.Context, address solana.PublicKey, o *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	list, err := d.Client.GetSignaturesForAddressWithOpts(ctx, address, o)
	if err != nil || len(list) == 0 {
		return list, err
	}

	if d.listed.Swap(true) {
		return nil, errors.New("out of order")
	}

	oldest := len(list) - 1
	invented := &rpc.TransactionSignature{Signature: solana.Signature{1}, Slot: list[oldest].Slot}

	return slices.Insert(list, oldest, invented), nil
}

func TestAnInterruptedReplayWithholdsNoSalvagedEvents(t *testing.T) {
	virtual(func(t *testing.T) {
		w, truth, honest := settledWorld(t)
		w.request(truth)
		settledCut := headOf(truth).Number
		w.request(truth)
		second, _ := truth.Settled(2)

		store := copyOf(t, honest)
		must(t, store.Write([]ledger.Change{{Key: binary.BigEndian.AppendUint64([]byte("w/e"), settledCut+1)}}))

		p := w.proxy(rpctest.Faults{Pruned: second.Slot + 1})
		pruned := w.sources(p)[0].RPC
		x := w.watcherWith(watch.Config{
			Store: store, Sources: firstOfThree(&deserting{Client: pruned}, pruned), SettledCut: settledCut,
			ReplayPage: 1, RetryPause: 100 * time.Millisecond,
		})
		w.run(x.Run)
		w.polled(p, 300)

		want := headOf(truth).Number
		if got := headOf(x).Number; got != want {
			t.Fatalf("got event %d and the error %v, want event %d", got, x.Err(), want)
		}

		must(t, sameEvents(x, truth))
	})(t)
}

func TestASlowFirstEndpointDelaysNoEvent(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		slow := w.proxy(rpctest.Faults{})
		x := w.watcherOf(&memStore{}, nil, firstOfThree(w.sources(slow)[0].RPC, w.rpc)...)
		w.run(x.Run)
		w.seen(x, 3)

		slow.Set(rpctest.Faults{Delay: 5 * time.Second})
		w.polled(slow, 1)

		before := slow.Calls(listSignatures)

		w.more(1)
		w.seen(x, 4)

		if got := slow.Calls(listSignatures) - before; got != 0 {
			t.Errorf("got %d waits for the slow endpoint's list, want 0", got)
		}
	})(t)
}
