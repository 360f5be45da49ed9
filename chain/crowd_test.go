package chain_test

import (
	"context"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

// Strangers name the vault in a crowd of transactions, more than an endpoint shows at once.

// never is a rate at which, behind the burst, nothing is read while a test runs.
const never = 1e-6

// TestACrowdIsReadByAllSources: what one endpoint may not be asked any more, the others are.
func TestACrowdIsReadByAllSources(t *testing.T) { virtual(aCrowdIsReadByAllSources)(t) }

func aCrowdIsReadByAllSources(t *testing.T) {
	w := newWorld(t, 4, 1)
	ps, store := []*rpctest.Proxy{w.proxy(rpctest.Faults{}), w.proxy(rpctest.Faults{}), w.proxy(rpctest.Faults{})}, &memStore{}
	x := w.watcherOf(store, nil, w.sources(ps...)...)
	stop := w.run(x.Run)
	w.seen(x, 3)
	stop()

	const burst = 4
	for range len(ps)*burst - 1 {
		w.stranger()
	}
	w.more(1)
	var before []int
	for _, p := range ps {
		before = append(before, p.Calls("getTransaction"))
	}
	x = w.watcherWith(watch.Config{Store: store, Sources: w.sources(ps...), ReadRate: never, ReadBurst: burst})
	w.run(x.Run)
	w.seen(x, 4)

	for i, p := range ps {
		if got := p.Calls("getTransaction") - before[i]; got != burst {
			t.Errorf("endpoint %d showed %d transactions, want %d of each", i, got, burst)
		}
	}
}

// TestACrowdIsOvertaken: a node that has the events already spares another one the crowd, in the midst of a height as well. The other follows
// what comes afterwards.
func TestACrowdIsOvertaken(t *testing.T) { virtual(aCrowdIsOvertaken)(t) }

func aCrowdIsOvertaken(t *testing.T) {
	w := newWorld(t, 11, 2)
	full, store := w.watcher(&memStore{}), &memStore{}
	w.run(full.Run)
	w.until(full, "the truth is seen", func() bool { head, _ := full.Head(); return head.Number == 5 && full.Err() == nil })
	p := w.proxy(rpctest.Faults{})
	x := w.watcherOf(store, nil, w.sources(p)...)
	stop := w.run(x.Run)
	w.seen(x, 5)
	stop()

	cut, _ := full.Head()
	one := w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, w.transferInPieces(firstWallet, firstWallet+1, pieces), 9)
	first := &few{Client: w.rpc}
	first.left.Store(1)
	z, err := settle.New(settle.Config{File: w.file, RPC: first, Store: &memStore{}, Payer: key(keyPayer), Watcher: full, Poll: time.Millisecond})
	must(t, err)
	must(t, z.Submit(one))
	begun := w.run(z.Run)
	w.poll("it is in the midst", func() bool { st, _ := z.Status(1); return st.Confirmed == 1 })
	begun()

	const burst = 4
	for range 3 * burst {
		w.stranger()
	}
	w.more(1)
	w.seen(full, 6)
	before := p.Calls("getTransaction")
	x = w.watcherWith(watch.Config{Store: store, Sources: w.sources(p), History: &peers{of: full}, ReadRate: never, ReadBurst: burst})
	stop = w.run(x.Run)
	w.seen(x, 6)
	stop()
	if got := p.Calls("getTransaction") - before; got != 0 {
		t.Errorf("the endpoint showed %d transactions, want none", got)
	}

	x = w.watcherOf(store, nil, w.sources(p)...)
	w.run(x.Run)
	rest := w.settler(&memStore{}, full)
	must(t, rest.Submit(one))
	w.run(rest.Run)
	w.until(x, "the height is settled", func() bool { _, ok := x.Settled(1); return ok && x.Err() == nil })
	w.onlyTrue(x)
}

// silentPeers never answer.
type silentPeers struct{}

func (silentPeers) Events(ctx context.Context, _, _ uint64, _ func([]ledger.Event) error) error {
	<-ctx.Done()
	return ctx.Err()
}

// TestSilentPeersHoldUpNoReading: what other nodes do not answer, the endpoints show.
func TestSilentPeersHoldUpNoReading(t *testing.T) { virtual(silentPeersHoldUpNoReading)(t) }

func silentPeersHoldUpNoReading(t *testing.T) {
	w := newWorld(t, 4, 1)
	const burst = 4
	x := w.watcherWith(watch.Config{Store: &memStore{}, Sources: w.sources(w.proxy(rpctest.Faults{})), History: silentPeers{}, ReadBurst: burst})
	for range 3 * burst {
		w.stranger()
	}
	w.run(x.Run)
	w.seen(x, 3)
}
