package chain_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/watch"
)

// backlog names the vault in so many transactions, and makes the fourth event behind them.
func (w *world) backlog(transactions int) {
	w.t.Helper()

	stranger := key(keyStranger)
	must(w.t, w.wallet.Airdrop(w.t.Context(), solana.LAMPORTS_PER_SOL, stranger.PublicKey()))

	for i := range uint64(transactions) {
		hash, err := chain.LatestBlockhash(w.t.Context(), w.rpc)
		must(w.t, err)

		naming := system.NewTransferInstruction(1+i, stranger.PublicKey(), w.addr.Vault).Build()
		tx, err := vault.NewTransaction(stranger.PublicKey(), hash.Blockhash, 0, naming)
		must(w.t, err)

		_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &stranger })
		must(w.t, err)

		_, err = w.rpc.SendTransactionWithOpts(w.t.Context(), tx, rpc.TransactionOpts{SkipPreflight: true})
		must(w.t, err)
	}

	w.more(1)
	w.poll("the event is final", func() bool { return w.cutNow().Number == 4 })
}

// oneInTen returns the ways in which an endpoint fails one request in ten.
func oneInTen() map[string]rpctest.Faults {
	return map[string]rpctest.Faults{
		"cut":               {Cut: 0.1},
		"bad gateway":       {Refuse: 0.1, Refusal: rpctest.Answer{Status: http.StatusBadGateway}},
		"429":               {Refuse: 0.1},
		"429 for 1s or cut": {Refuse: 0.05, RetryAfter: time.Second, Cut: 0.05},
		"no answer":         {Hang: 0.1},
	}
}

func TestABacklogIsReadInOnePollAtAFlakyEndpoint(t *testing.T) {
	t.Parallel()

	const named = 80

	for name, faults := range oneInTen() {
		t.Run(name, virtual(func(t *testing.T) {
			w := newWorld(t, 4, 1)
			w.backlog(named)

			faults.Methods = []string{readTransactions}
			faults.Seed = 1
			p := w.proxy(faults)
			x := w.watcherOf(&memStore{}, nil, w.pooled(p)...)
			w.run(x.Run)
			w.seen(x, 4)

			// A second poll is needed if one transaction fails in every attempt.
			polls := p.Calls(listSignatures)
			if reads := p.Calls(readTransactions); polls > 2 || reads > 2*named {
				t.Errorf("got %d polls and %d reads, want at most 2 and %d", polls, reads, 2*named)
			}
		}))
	}
}

// tiring is an endpoint that shows so many transactions, and then neither lists nor shows any.
type tiring struct {
	chain.Client
	left atomic.Int64
}

func (c *tiring) GetTransaction(
	ctx context.Context, sig solana.Signature, o *rpc.GetTransactionOpts,
) (*rpc.GetTransactionResult, error) {
	if c.left.Add(-1) < 0 {
		return nil, endpoints.ErrResting
	}

	return c.Client.GetTransaction(ctx, sig, o)
}

func (c *tiring) GetSignaturesForAddressWithOpts(
	ctx context.Context, address solana.PublicKey, o *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	if c.left.Load() <= 0 {
		return nil, endpoints.ErrResting
	}

	return c.Client.GetSignaturesForAddressWithOpts(ctx, address, o)
}

func TestAnotherEndpointContinuesABacklog(t *testing.T) { virtual(anotherEndpointContinuesABacklog)(t) }

func anotherEndpointContinuesABacklog(t *testing.T) {
	const named, shown, page = 60, 40, 4

	w := newWorld(t, 4, 1)
	w.backlog(named)

	second := &tiring{Client: w.rpc}
	first := &tiring{Client: w.rpc}
	first.left.Store(shown)

	sources := []chain.Source{{Name: "first", RPC: first}, {Name: "second", RPC: second}}
	x := w.watcherWith(watch.Config{Store: &memStore{}, Sources: sources, ReplayPage: page})
	stop := w.run(x.Run)
	w.poll("both have failed", func() bool { return second.left.Load() < 0 })
	stop()

	left := x.Backlog()
	if left == 0 || left > named-shown+2*page {
		t.Fatalf("between two polls: got a backlog of %d, want what the first endpoint has not shown", left)
	}

	second.left.Store(int64(left) + page)
	w.run(x.Run)
	w.poll("the second has shown enough", func() bool { return headOf(x).Number == 4 || second.left.Load() < 0 })

	if got := headOf(x).Number; got != 4 {
		t.Errorf("got event %d after the rest of the backlog, want 4", got)
	}
}

// BenchmarkBacklog measures how many transactions a second a watcher reads from an endpoint that is 10 ms away, at
// the default bound of 50 and without the first burst.
func BenchmarkBacklog(b *testing.B) {
	const named = 851

	w := newWorld(b, 4, 1)
	w.backlog(named)

	all := oneInTen()
	all["no faults"] = rpctest.Faults{}

	for name, faults := range all {
		b.Run(name, func(b *testing.B) {
			faults.Delay = 10 * time.Millisecond
			faults.Seed = 1

			for b.Loop() {
				p := w.proxy(rpctest.Faults{})
				source := w.pool(p, endpoints.Config{}).Endpoints()[0]
				x, err := watch.New(watch.Config{File: w.file, RPC: source, Store: &memStore{}, ReadBurst: 1})
				must(b, err)

				p.Set(faults)

				stop := w.run(x.Run)
				w.seen(x, 4)
				stop()
			}

			b.ReportMetric(float64(named*b.N)/b.Elapsed().Seconds(), "transactions/s")
		})
	}
}
