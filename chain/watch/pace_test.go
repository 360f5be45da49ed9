package watch

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const fastPoll = 250 * time.Millisecond

// emptyLog is a store without keys.
type emptyLog struct{ ledger.MemStore }

func (s *emptyLog) Write(changes []ledger.Change) error { return s.Apply(changes) }

// quiet is an endpoint of a cluster that has slots of 400 ms, and a vault in which nothing happens.
type quiet struct {
	chain.Client
	vault []byte
	calls atomic.Int32
}

func (q *quiet) GetMultipleAccountsWithOpts(
	context.Context, []solana.PublicKey, *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	q.calls.Add(1)
	r := &rpc.GetMultipleAccountsResult{Value: []*rpc.Account{{Data: rpc.DataBytesOrJSONFromBytes(q.vault)}, nil}}
	r.Context.Slot = uint64(time.Now().UnixMilli() / 400)
	return r, nil
}

func TestAnIdleWatcherPollsThreeTimesAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := &network.File{Version: 2, Params: network.LocalParams(), Members: []network.Member{{Name: "m", Weight: 1}}}
		account := &vault.Vault{Members: chain.Founding(file).Members}
		q, s, now := &quiet{vault: account.Encode()}, &AccountSubscription{}, time.Now()
		s.since.Store(&now)
		w, err := New(Config{File: file, RPC: q, Store: &emptyLog{}, Poll: fastPoll, Subscription: s})
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = w.Run(t.Context()) }()

		minute := func(what string, least, most int32) {
			q.calls.Store(0)
			time.Sleep(time.Minute) // The clock is synctest's.
			synctest.Wait()         // A poll can be due at the same instant.
			if got := q.calls.Load(); got < least || got > most || w.Err() != nil {
				t.Errorf("%s: got %d calls in a minute (%v), want %d to %d", what, got, w.Err(), least, most)
			}
		}
		minute("at the start", 3, 5)
		minute("idle", 3, 3)
		w.Expect(true)
		minute("expecting", 235, 242)
		minute("expecting in vain", 14, 17)
		w.Expect(false)
		minute("idle again", 3, 4)
	})
}
