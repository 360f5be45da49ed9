package node

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/test/meter"
)

// BenchmarkRestingPool measures what one member spends on a slice, and on a height without a window, that has one
// payment, while 20,000 intents of a kind rest in its pool.
func BenchmarkRestingPool(b *testing.B) {
	for _, round := range []string{"slice", "height"} {
		for _, kind := range slices.Sorted(maps.Keys(restingKinds(nil, "", nil))) {
			b.Run(round+"/"+kind, func(b *testing.B) { benchmarkResting(b, kind, round == "slice") })
		}
	}
}

// restingKinds returns drafts of intents that rest. ask offers an item that its seller lacks.
func restingKinds(mint *intent.Key, item string, ask *intent.ID) map[string]intent.Intent {
	return map[string]intent.Intent{
		"nothing":  {},
		"asks":     {Kind: intent.Ask, Mint: mint, Item: item, Amount: 1},
		"buys":     {Kind: intent.Buy, Mint: mint, Ask: ask, Amount: 1},
		"payments": {Kind: intent.Pay, Mint: mint, Amount: 1 << 40},
		"sessions": {Kind: intent.Session, Mint: mint, MaxVolume: 1, Actions: []intent.Action{"pay"}},
	}
}

func benchmarkResting(b *testing.B, kind string, window bool) {
	const strangers, each = 200, 100

	c := newClusterWith(b, 1, func(f *network.File) {
		f.WithdrawDelay = 36_000
		f.DropTime = 36_000

		if window {
			f.Params.SetWindow(5*time.Minute, 1)
			f.Params.Tick = 1000 // The preparation waits for heights.
		}
	})

	var wallets []*testWallet
	for n := range strangers + 2 {
		wallets = append(wallets, c.wallet(n, 1<<30))
	}

	c.start(0)
	c.seen()

	payer := wallets[strangers]
	payee := wallets[strangers+1]
	item := payer.Public.String() + "/sword"
	mint := &c.file.Mints[0].Mint

	c.settled(c.takeCopies(payer, 1, intent.Intent{Kind: intent.Issue, To: &payer.Public, Item: item}))
	ask := c.takeCopies(payee, 1, restingKinds(mint, item, nil)["asks"])[0]

	if draft := restingKinds(mint, item, &ask)[kind]; kind != "nothing" {
		if draft.Kind == intent.Pay || draft.Kind == intent.Session {
			draft.To = &payee.Public
		}

		for _, w := range wallets[:strangers] {
			c.takeCopies(w, each, draft)
		}
	}

	pool := c.nodes[0].pool
	c.wait("the pool has come to rest", func() bool {
		_, waiting := pool.Sample(math.MaxInt64, 1)
		return waiting == 0 && len(pool.Unbundled()) == 0 && pool.Stats().Free == pool.Stats().Intents
	})

	m := meter.Start(b)
	for b.Loop() {
		c.confirmedAt(0, c.take(0, c.pay(payer, payee, 1))[0])
	}

	m.Report(b, b.N)
	b.ReportMetric(float64(pool.Stats().Free), "resting")
}

// takeCopies submits copies of a draft with a wallet's next nonces, in one list.
func (c *cluster) takeCopies(w *testWallet, count int, draft intent.Intent) []intent.ID {
	draft.From = w.Public
	draft.Created = time.Now().Unix()
	draft.Expires = draft.Created + 1800

	if draft.Kind == intent.Pay || draft.Kind == intent.Buy {
		draft.Fee = intent.Fee(draft.Amount, c.net.FeeBps)
	}

	list := make([]*intent.Signed, count)
	for k := range list {
		w.Nonce++
		draft.Nonce = w.Nonce
		list[k] = c.signAs(w.Key, draft)
	}

	return c.take(0, list...)
}
