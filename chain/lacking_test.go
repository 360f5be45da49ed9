package chain_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
)

// pool returns a pool over one proxy.
func (w *world) pool(p *rpctest.Proxy, cfg endpoints.Config) *endpoints.Pool {
	w.t.Helper()
	cfg.Endpoints = []string{p.URL()}
	pool, err := endpoints.New(w.context(), cfg)
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, pool.Close()) })
	return pool
}

func TestADepositIsSeenAfterTheLastTransactionWasPruned(t *testing.T) {
	virtual(aDepositIsSeenAfterTheLastTransactionWasPruned)(t)
}

func aDepositIsSeenAfterTheLastTransactionWasPruned(t *testing.T) {
	w := newWorld(t, 4, 1)
	p := w.proxy(rpctest.Faults{})
	x := w.watcherOf(&memStore{}, nil, w.pooled(p)...)
	w.run(x.Run)
	w.seen(x, 3)

	p.Set(rpctest.Faults{Pruned: w.net.Slot()})
	w.more(1)
	w.seen(x, 4)
}

func TestPeersGiveWhatNoEndpointDelivers(t *testing.T) { virtual(peersGiveWhatNoEndpointDelivers)(t) }

func peersGiveWhatNoEndpointDelivers(t *testing.T) {
	w := newWorld(t, 4, 1)
	full := w.watcher(&memStore{})
	w.run(full.Run)
	events := uint64(3)
	failing := func(method string, refusal rpctest.Answer) rpctest.Faults {
		return rpctest.Faults{Refuse: 1, Refusal: refusal, Methods: []string{method}}
	}

	for name, faults := range map[string]func() rpctest.Faults{
		"pruned":           func() rpctest.Faults { return rpctest.Faults{Pruned: w.net.Slot()} },
		"storage is down":  func() rpctest.Faults { return failing(listSignatures, rpctest.StorageUnreachable()) },
		"quota is used up": func() rpctest.Faults { return failing(readTransactions, rpctest.QuickNodeLimit()) },
		"keeps no history": func() rpctest.Faults {
			return failing(listSignatures, rpctest.Answer{Status: 200, Code: -32011})
		},
		"every one is null": func() rpctest.Faults {
			return (&shape{method: readTransactions, change: result("null")}).faults()
		},
	} {
		t.Log(name)

		ranBefore := &memStore{}
		x := w.watcher(ranBefore)
		stop := w.run(x.Run)
		w.seen(x, events)
		stop()

		w.more(1)
		events++
		w.seen(full, events)
		for _, store := range []*memStore{ranBefore, {}} {
			x := w.watcherOf(store, &peers{of: full}, w.sources(w.proxy(faults()))...)
			stop := w.run(x.Run)
			w.seen(x, events)
			w.onlyTrue(x)
			stop()
		}
	}
}

func TestANewNodeWithoutPeersPassesAStrangersNullTransaction(t *testing.T) {
	virtual(aNewNodeWithoutPeersPassesAStrangersNullTransaction)(t)
}

func aNewNodeWithoutPeersPassesAStrangersNullTransaction(t *testing.T) {
	w := newWorld(t, 4, 1)
	c := &forgetful{Client: w.rpc, sig: w.stranger()}
	w.more(1)
	x := w.watcherOf(&memStore{}, nil, chain.Source{Name: "a", RPC: c})
	w.run(x.Run)
	w.seen(x, 4)
}

func TestALastingFailureIsLoggedOnce(t *testing.T) { virtual(aLastingFailureIsLoggedOnce)(t) }

func aLastingFailureIsLoggedOnce(t *testing.T) {
	w := newWorld(t, 4, 1)
	p := w.proxy(rpctest.Faults{})
	pool := w.pool(p, endpoints.Config{Rest: 25 * time.Millisecond}) // The breaker opens for some polls at a time.
	p.Set(rpctest.Faults{Refuse: 1, Refusal: rpctest.Answer{Status: 200, Code: -32005, Message: "not now"}})

	var log bytes.Buffer
	x := w.watcherWith(watch.Config{RPC: pool.Endpoints()[0], Store: &memStore{},
		Logger: slog.New(slog.NewTextHandler(&log, nil))})
	stop := w.run(x.Run)
	w.poll("the breaker has opened several times", func() bool { return p.Calls("getMultipleAccounts") > 8 })
	stop()
	if n := strings.Count(log.String(), "\n"); n != 1 {
		t.Errorf("got %d lines, want 1:\n%s", n, &log)
	}
}

func TestAPlanOfFiveAccountsIsEnough(t *testing.T) {
	for name, answer := range map[string]rpctest.Answer{
		"QuickNode": {},
		// This is the answer under --rpc-max-multiple-accounts (rpc/src/rpc.rs, get_multiple_accounts).
		"Agave":     {Status: 200, Code: -32602, Message: "Too many inputs provided; max 5"},
		"a gateway": {Status: 403, Code: -32000, Message: "not in this plan"},
	} {
		t.Run(name, virtual(func(t *testing.T) { readWithinPlan(t, rpctest.Plan{Accounts: 5, TooMany: answer}) }))
	}
}

func readWithinPlan(t *testing.T, plan rpctest.Plan) {
	w := newWorld(t, 4, 1)
	pool := w.pool(w.proxy(rpctest.Faults{Plan: plan}), endpoints.Config{})
	var keys []solana.PublicKey
	var mints []intent.Mint
	for i := range 12 {
		keys, mints = append(keys, solana.PublicKey{9, byte(i)}), append(mints, w.file.Mints[0])
	}
	keys[6] = w.addr.Vault

	got, err := chain.ReadAccounts(t.Context(), pool, keys, rpc.CommitmentConfirmed)
	if err != nil || len(got) != 12 || got[5] != nil || got[6] == nil {
		t.Errorf("got %v (%v), want 12 accounts, of which the seventh exists", got, err)
	}
	must(t, inspect.CheckMints(t.Context(), pool, mints))
}
