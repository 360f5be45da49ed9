package chain_test

import (
	"context"
	"testing"
	"time"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// threeEndpoints returns a pool whose first endpoint has faults, and its proxies.
func (w *world) threeEndpoints(first rpctest.Faults) (*endpoints.Pool, []*rpctest.Proxy) {
	w.t.Helper()

	ps := []*rpctest.Proxy{w.proxy(first), w.proxy(rpctest.Faults{}), w.proxy(rpctest.Faults{})}
	urls := []string{ps[0].URL(), ps[1].URL(), ps[2].URL()}
	pool, err := endpoints.New(w.context(), endpoints.Config{Endpoints: urls})
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, pool.Close()) })

	return pool, ps
}

// dropping returns the faults of an endpoint that drops transactions, and changes the answers of one method.
func dropping(method string, change func([]byte) []byte) rpctest.Faults {
	faults := (&shape{method: method, change: change}).faults()
	faults.Forget = 1

	return faults
}

func showsStatus(status string) func([]byte) []byte {
	return value(func(list []any) any {
		for i := range list {
			list[i] = object{"slot": 1, "confirmationStatus": status}
		}

		return list
	})
}

// settlesWithin reports whether a height is settled before so many blockhashes have expired.
func (w *world) settlesWithin(lifetimes uint64) bool {
	w.t.Helper()

	var settled bool

	end := w.net.Slot() + 150*lifetimes
	w.poll("the height is settled or overdue", func() bool {
		v, err := w.vaultNow()
		settled = err == nil && v.Height == 1

		return settled || w.net.Slot() > end
	})

	return settled
}

func (w *world) firstHeight() settle.Job {
	chunks := w.transfer(firstWallet, firstWallet+1, 1)
	w.poll("the deposits are final", func() bool { return w.cutNow().Number == 5 })

	return w.job(ledger.Instance{Height: 1}, w.file.Hash(), w.cutNow(), chunks, 3)
}

func TestASettlerSendsToEveryEndpointAfterAnExpiry(t *testing.T) {
	virtual(aSettlerSendsToEveryEndpointAfterAnExpiry)(t)
}

func aSettlerSendsToEveryEndpointAfterAnExpiry(t *testing.T) {
	w := newWorld(t, 4, 2)
	pool, ps := w.threeEndpoints(rpctest.Faults{Forget: 1})
	z, err := settle.New(settle.Config{
		File: w.file, RPC: pool, Store: &memStore{}, Payer: key(keyPayer), Poll: 200 * time.Millisecond,
	})
	must(t, err)
	must(t, z.Submit(w.firstHeight()))
	w.run(z.Run)

	if !w.settlesWithin(20) {
		t.Fatal("got no settlement, want one through the other endpoints")
	}

	w.poll("all have got it", func() bool { return ps[1].Calls("sendTransaction")*ps[2].Calls("sendTransaction") > 0 })
}

func TestOneEndpointOfThreeStopsNoSettler(t *testing.T) {
	t.Parallel()

	const endless = `{"context":{"slot":1},"value":{"blockhash":"4uQeVj5tqViQh7yWWGStvkEG1Zmhx6uasJtWCJziofM",` +
		`"lastValidBlockHeight":1000000000000}}`

	for name, faults := range map[string]rpctest.Faults{
		"it calls what it drops confirmed": dropping("getSignatureStatuses", showsStatus("confirmed")),
		"it calls what it drops processed": dropping("getSignatureStatuses", showsStatus("processed")),
		"it rejects every transaction":     dropping("sendTransaction", fails(-32002, "simulation failed")),
		"its blockhash is false":           dropping("getLatestBlockhash", result(endless)),
		"it shows no vault":                dropping(readAccounts, value(func(l []any) any { return []any{nil, l[1]} })),
	} {
		t.Run(name, virtual(func(t *testing.T) {
			w := newWorld(t, 4, 2)
			pool, _ := w.threeEndpoints(faults)
			z, err := settle.New(settle.Config{
				File: w.file, RPC: pool, Store: &memStore{}, Payer: key(keyPayer), Poll: 10 * time.Millisecond,
			})
			must(t, err)
			must(t, z.Submit(w.firstHeight()))
			w.run(z.Run)

			if !w.settlesWithin(40) {
				status, _ := z.Status(1)
				t.Errorf("got the stage %q and the error %q, want the height settled", status.Stage, status.LastError)
			}
		}))
	}
}

func TestOneEndpointCannotEndASettlementWithoutAWatcher(t *testing.T) {
	virtual(oneEndpointCannotEndASettlementWithoutAWatcher)(t)
}

func oneEndpointCannotEndASettlementWithoutAWatcher(t *testing.T) {
	w := newWorld(t, 4, 2)
	job := w.firstHeight()
	pool, _ := w.threeEndpoints(dropping(readAccounts, data(0, func(b []byte) any {
		v, err := vault.DecodeVault(b)
		if err != nil {
			return inBase64(b)
		}

		v.Height = 1
		v.LastDigest = job.Header.Digest()

		return inBase64(v.Encode())
	})))

	ctx, cancel := context.WithTimeout(t.Context(), stall)
	defer cancel()

	cfg := settle.Config{File: w.file, RPC: pool, Payer: key(keyPayer), Poll: 10 * time.Millisecond}
	status, err := settle.Once(ctx, cfg, job)
	must(t, err)

	if v, err := w.vaultNow(); err != nil || v.Height != 1 {
		t.Errorf("got the stage %q while the vault is %+v (%v), want it at height 1", status.Stage, v, err)
	}
}
