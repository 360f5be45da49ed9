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
	"github.com/phantom-paradox/paradox/node/internal/meter"
	"github.com/phantom-paradox/paradox/node/mempool"
)

var timedProfile = flag.String("timedprofile", "", "write a CPU profile of the timed part of BenchmarkManyWallets here")

// BenchmarkManyWallets settles b.N payments among 10,000 wallets with Zipf weights at four members, which
// get them in lists. HTTP and the chain are left out. No view times out, so its processor time per
// intent also holds on a busy machine.
func BenchmarkManyWallets(b *testing.B) {
	c := newClusterWith(b, 4, func(f *network.File) {
		f.Params.ViewTimeout, f.Params.ViewTimeoutMax = network.MaxMillis, network.MaxMillis
	})
	wallets := make([]*testWallet, 10_000)
	for i := range wallets {
		wallets[i] = c.wallet(i, 1<<30)
	}

	for i := range c.nodes {
		cfg := c.config(i, true)
		cfg.Settings.History.Size = "6GiB" // the default, on which the sizes of the database's files depend
		if err := c.startConfig(i, cfg); err != nil {
			b.Fatal(err)
		}
	}
	c.seen()
	c.settled(c.take(0, c.pay(wallets[0], wallets[1], 1))) // this height records the wallets
	list := c.zipfPayments(wallets, b.N)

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

// zipfPayments returns payments whose payers and payees are drawn by Zipf weights. No wallet pays more
// often than it may have pending.
func (c *cluster) zipfPayments(wallets []*testWallet, count int) (list []*intent.Signed) {
	random := rand.New(rand.NewPCG(1, 2))
	zipf := rand.NewZipf(random, 1.0001, 1, uint64(len(wallets)-1))
	for len(list) < count {
		from, to := wallets[zipf.Uint64()], wallets[zipf.Uint64()]
		if from != to && from.Nonce < mempool.MaxPerWalletFunded {
			list = append(list, c.pay(from, to, 1+random.Uint64N(1000)))
		}
	}
	return list
}
