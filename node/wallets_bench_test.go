package node

import (
	"flag"
	"math/rand/v2"
	"os"
	"runtime/pprof"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/test/meter"
)

var timedProfile = flag.String("timedprofile", "", "write a CPU profile of the timed part of a flood here")

// BenchmarkManyWallets settles b.N payments among 10,000 wallets with Zipf weights at four members, which
// get them in lists. HTTP and the chain are left out. No view times out, so its processor time per
// intent also holds on a busy machine.
func BenchmarkManyWallets(b *testing.B) {
	walletFlood{members: 4, wallets: 10_000, maxWallets: network.MaxWallets, zipf: true}.run(b)
}

// BenchmarkLargeHeights does the same among 100,000 wallets of equal weight, in heights of up to 20,000 balances.
// Two members keep the funding short: one leads a height, and the other checks it.
func BenchmarkLargeHeights(b *testing.B) {
	walletFlood{members: 2, wallets: 100_000, maxWallets: 20_000}.run(b)
}

// A walletFlood is a network and the load of a benchmark.
type walletFlood struct {
	members, wallets, maxWallets int
	// zipf is set if the n-th wallet has the weight 1/n.
	zipf bool
}

func (w walletFlood) run(b *testing.B) {
	b.Helper()

	c := newClusterWith(b, w.members, func(f *network.File) {
		f.Params.ViewTimeout = network.MaxMillis
		f.Params.ViewTimeoutMax = network.MaxMillis
		f.Params.MaxWallets = w.maxWallets
	})
	wallets := make([]*testWallet, w.wallets)
	for i := range wallets {
		wallets[i] = c.wallet(i, 1<<30)
	}

	for i := range c.nodes {
		cfg := c.config(i, true)
		cfg.Settings.History.Size = "6GiB" // the bound, on which the sizes of the database's files depend
		if err := c.startConfig(i, cfg); err != nil {
			b.Fatal(err)
		}
	}
	c.seen()
	c.settled(c.take(0, c.pay(wallets[0], wallets[1], 1))) // this height records the wallets
	list := c.drawnPayments(wallets, b.N, w.zipf)

	m := meter.Start(b)
	defer startTimedProfile(b)()
	b.ResetTimer()
	c.flood(list)
	c.wait("all are settled", func() bool {
		return !slices.ContainsFunc(c.nodes, func(n *running) bool { return n.pool.Stats().Intents > 0 })
	})
	m.Report(b, b.N)
	b.ReportMetric(float64(c.nodes[0].status.Status().Height-1), "heights")
}

// startTimedProfile starts the profile of -timedprofile, and returns the function that ends it. The profile of
// -cpuprofile would also cover the funding, the signing and the shutdown.
func startTimedProfile(b *testing.B) (stop func()) {
	if *timedProfile == "" {
		return func() {}
	}
	file, err := os.Create(*timedProfile)
	if err != nil {
		b.Fatal(err)
	}
	if err := pprof.StartCPUProfile(file); err != nil {
		b.Fatalf("starting the profile: %v; -timedprofile cannot be combined with -cpuprofile", err)
	}

	return func() {
		b.StopTimer()
		pprof.StopCPUProfile()
		if err := file.Close(); err != nil {
			b.Error(err)
		}
	}
}

// drawnPayments returns payments whose payers and payees are drawn by Zipf weights, or else uniformly. No wallet
// pays more often than it may have pending.
func (c *cluster) drawnPayments(wallets []*testWallet, count int, zipf bool) (list []*intent.Signed) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() uint64 { return random.Uint64N(uint64(len(wallets))) }

	if zipf {
		draw = rand.NewZipf(random, 1.0001, 1, uint64(len(wallets)-1)).Uint64
	}

	for len(list) < count {
		from := wallets[draw()]
		to := wallets[draw()]

		if from != to && from.Nonce < mempool.MaxPerWalletFunded {
			list = append(list, c.pay(from, to, 1+random.Uint64N(1000)))
		}
	}
	return list
}
