package health

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// withholding is an endpoint whose vault has an event. It lists three transactions, and shows none.
type withholding struct{ chain.Client }

func (withholding) GetMultipleAccountsWithOpts(
	context.Context, []solana.PublicKey, *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	v := &vault.Vault{EventNumber: 1, Members: []vault.Member{{Weight: 1}}}
	account := &rpc.Account{Data: rpc.DataBytesOrJSONFromBytes(v.Encode())}

	return &rpc.GetMultipleAccountsResult{Value: []*rpc.Account{account, nil}}, nil
}

func (withholding) GetSignaturesForAddressWithOpts(
	context.Context, solana.PublicKey, *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	return []*rpc.TransactionSignature{
		{Signature: solana.Signature{1}}, {Signature: solana.Signature{2}}, {Signature: solana.Signature{3}},
	}, nil
}

func (withholding) GetTransaction(
	context.Context, solana.Signature, *rpc.GetTransactionOpts,
) (*rpc.GetTransactionResult, error) {
	return nil, errors.New("connection reset")
}

type memoryLog struct{ ledger.MemStore }

func (s *memoryLog) Write(changes []ledger.Change) error { return s.Apply(changes) }

// provedVault is a vault whose known events are proved.
type provedVault struct{ view.Vault }

func (provedVault) Err() error { return nil }

func TestABacklogThatDoesNotShrinkDegradesTheFirstReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := &network.File{Params: network.LocalParams(), Members: []network.Member{{Name: "m", Weight: 1}}}

		x, err := watch.New(watch.Config{File: file, RPC: withholding{}, Store: &memoryLog{}})
		if err != nil {
			t.Fatal(err)
		}

		var running sync.WaitGroup

		running.Go(func() { _ = x.Run(t.Context()) })
		t.Cleanup(running.Wait)

		for _, want := range []wire.HealthState{wire.Healthy, wire.Degraded} {
			time.Sleep(20 * time.Second) // The clock is synctest's.

			hm := New(Config{Vault: provedVault{}, Watcher: x})

			got := hm.chainCheck(&consensus.Status{Slot: 516}, time.Now())
			if got.Status != want || !strings.Contains(got.Detail, "3 transactions") {
				t.Errorf("got %+v, want %s with a backlog of 3 transactions", got, want)
			}
		}
	})
}
