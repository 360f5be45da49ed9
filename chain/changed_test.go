package chain_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/txform/future"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/ledger"
)

// A changedEndpoint shows all transactions in a later form. Each list also has entries that nobody can read, and each
// answer has a field that JSON-RPC does not.
type changedEndpoint struct {
	future.Form

	w          *world
	signatures sync.Map // signatures has the true one of each listed id.
}

// changed returns a pool of one such endpoint.
func (w *world) changed(form future.Form) *endpoints.Pool {
	listener, err := w.network.Listen(w.t.Context(), "127.0.0.1:0")
	must(w.t, err)

	server := &http.Server{Handler: &changedEndpoint{Form: form, w: w}}
	go server.Serve(listener)

	pool, err := endpoints.New(w.context(), endpoints.Config{Endpoints: []string{"http://" + listener.Addr().String()}})
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, errors.Join(pool.Close(), server.Close())) })

	return pool
}

func (e *changedEndpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var call struct {
		Method string
		Params []any
	}

	json.NewDecoder(r.Body).Decode(&call)

	result, err := e.answer(call.Method, call.Params)
	said, _ := errors.AsType[*jsonrpc.RPCError](err)
	json.NewEncoder(w).Encode(object{"jsonrpc": "2.0", "id": 1, "result": result, "error": said, "cost": 1})
}

func (e *changedEndpoint) answer(method string, params []any) (any, error) {
	switch {
	case e.Processed != nil && strings.Contains(fmt.Sprint(params), ":processed"):
		return nil, e.Processed
	case method == listSignatures:
		return e.list(params[0], params[1].(object))
	case method == readTransactions:
		return e.transaction(params[0], params[1].(object))
	}

	var result json.RawMessage

	err := e.w.rpc.RPCCallForInto(e.w.t.Context(), &result, method, params)

	return result, err
}

func (e *changedEndpoint) list(address any, options object) (any, error) {
	if e.Strict && options["until"] != nil {
		return nil, future.InvalidParams()
	}

	options["before"], _ = e.signatures.Load(options["before"])
	options["until"], _ = e.signatures.Load(options["until"])

	var today []object

	err := e.w.rpc.RPCCallForInto(e.w.t.Context(), &today, listSignatures, []any{address, options})
	list := []any{nil, object{"signature": 7}}

	for _, entry := range today {
		e.signatures.Store(e.Name(entry["signature"].(string)), entry["signature"])
		e.ChangeEntry(entry)

		list = append(list, entry)
	}

	return list[:min(len(list), int(options["limit"].(float64)))], err
}

func (e *changedEndpoint) transaction(id any, options object) (any, error) {
	if refusal := e.Refusal(uint64(options["maxSupportedTransactionVersion"].(float64))); refusal != nil {
		return nil, refusal
	}

	var result object

	signature, _ := e.signatures.Load(id)

	err := e.w.rpc.RPCCallForInto(e.w.t.Context(), &result, readTransactions, []any{signature, options})
	if result != nil {
		e.ChangeParts(result)
	}

	return result, err
}

// inEachFuture runs a test with each form of ids.
func inEachFuture(t *testing.T, test func(*testing.T, *world, future.Form)) {
	for i, id := range future.IDForms() {
		form := future.Form{
			ID: id, Version: uint64(2 + i/4), Reshapes: i%2 == 1, Strict: i%3 == 2, Processed: future.ProcessedRefusals()[i%3],
		}
		t.Run(string(id), virtual(func(t *testing.T) { test(t, newWorld(t, 4, 2), form) }))
	}
}

func TestANodeFollowsAndSettlesAfterSolanaHasChanged(t *testing.T) {
	inEachFuture(t, func(t *testing.T, w *world, form future.Form) {
		pool := w.changed(form)
		store := &memStore{}
		x := w.watcherOf(store, nil, chain.SourcesOf(pool)...)
		stop := w.run(x.Run)
		w.seen(x, 5)
		stop()

		id := txid.Parse(form.Name(w.deposit1(77).String()))
		x = w.watcherOf(store, nil, chain.SourcesOf(pool)...)
		z, err := settle.New(settle.Config{File: w.file, RPC: pool, Store: store, Payer: key(keyPayer), Watcher: x})
		must(t, err)
		w.run(x.Run, z.Run)
		w.seen(x, 6)

		if got, err := x.Events(5, 6); err != nil || got[0].Amount != 77 || got[0].Signature != id.Hint() {
			t.Errorf("got %+v, %v, want a deposit of 77 by %s", got, err, id)
		}

		cut, _ := x.Head()
		chunks := w.transfer(firstWallet, firstWallet+1, 5)
		must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)))
		w.seen(x, 7)
	})
}

func TestAWalletsHistoryIsWholeAfterSolanaHasChanged(t *testing.T) {
	inEachFuture(t, func(t *testing.T, w *world, form future.Form) {
		client := wallet.New(wallet.Config{RPC: w.changed(form), Addresses: w.addr})
		reader := client.HistoryReader(chain.Founding(w.file), pub(firstWallet), func(int, int) {})
		w.pass(1)

		_, err := reader.Read(t.Context())
		must(t, err)

		for amount := range uint64(16) { // They fill the first page of the next reading.
			w.more(1 + amount)
		}

		id := txid.Parse(form.Name(w.deposit1(77).String()))

		got, err := reader.Read(t.Context())
		if err != nil || len(got) != 19 || got[18].Amount != 77 || got[18].Signatures[0] != id.Hint() {
			t.Errorf("got %+v, %v, want 19 changes that end with a deposit of 77 by %s", got, err, id)
		}
	})
}

func TestAHeightIsUndoneAfterSolanaHasChanged(t *testing.T) {
	inEachFuture(t, func(t *testing.T, w *world, form future.Form) {
		w.stopAfterDebit()

		client := wallet.New(wallet.Config{RPC: w.changed(form), Addresses: w.addr, SignAgain: true})
		must(t, client.DropPendingBy(t.Context(), key(keyPayer)))

		if got := w.available(firstWallet); got != 1000 {
			t.Errorf("got a balance of %d, want 1000", got)
		}
	})
}

// stopAfterDebit leaves a height pending beyond its drop time. Its second chunk debits more than there is.
func (w *world) stopAfterDebit() {
	w.pass(1)

	v, err := w.vaultNow()
	must(w.t, err)

	chunks := append(w.transfer(firstWallet, firstWallet+1, 5)[:1], w.transfer(firstWallet+1, firstWallet, 5000)...)
	cut := ledger.Cut{Number: v.EventNumber, Hash: v.EventHash}
	z := w.settler(&memStore{}, nil)
	stop := w.run(z.Run)

	must(w.t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)))
	w.poll("the first chunk is applied", func() bool { return w.available(firstWallet) == 995 })
	stop()
	w.pass(w.file.DropTime + 1)

	if got := w.available(firstWallet); got != 995 {
		w.t.Fatalf("before the height is undone: got a balance of %d, want 995", got)
	}
}

func TestAWalletsHistoryNamesWhatItCannotRead(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		sig := w.deposit1(77)
		source := w.pooled(w.proxy(rpctest.Faults{Garbled: map[solana.Signature]bool{sig: true}}))[0]
		client := wallet.New(wallet.Config{RPC: source.RPC, Addresses: w.addr})

		_, err := client.History(t.Context(), chain.Founding(w.file), pub(firstWallet))
		if !errors.Is(err, wallet.ErrPruned) || !strings.Contains(err.Error(), sig.String()) {
			t.Errorf("got %v, want %v with the transaction %s", err, wallet.ErrPruned, sig)
		}
	})(t)
}

func FuzzPartsOfAnyVersion(f *testing.F) {
	f.Add([]byte(`{"version":2,"meta":{"innerInstructions":[{"index":0,"instructions":[{"accounts":[1]}]}]},
		"transaction":{"message":{"accountKeys":["1",{"pubkey":7}],"instructions":[{"data":"2"}]}}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		tx, err := chain.ParseParts(text, txid.OfKey(solana.Signature{1}))
		if err != nil {
			return
		}

		if len(tx.Inner) != len(tx.Top) {
			t.Fatalf("got %d lists of inner instructions, want %d", len(tx.Inner), len(tx.Top))
		}

		vault.NewFollower(vault.Addresses{}, &vault.Founding{}).Apply(tx)
	})
}
