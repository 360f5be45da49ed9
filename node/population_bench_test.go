package node

import (
	"bytes"
	"context"
	"flag"
	"math/rand/v2"
	"runtime/debug"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/gcpace"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/test/meter"
)

var population = flag.Int("population", 10_000, "the wallets of BenchmarkPopulation, a multiple of 10,000")

// BenchmarkPopulation starts one member on a state in which every wallet has funds and has paid, and settles b.N
// payments among wallets of equal weight. HTTP and the chain are left out. Its memory includes the signed payments.
func BenchmarkPopulation(b *testing.B) {
	if b.N == 1 { // The trial run would build the state once more.
		return
	}

	c := newClusterWith(b, 1, func(f *network.File) {
		f.FeeBps = 0
		f.Params.ViewTimeout = network.MaxMillis
		f.Params.ViewTimeoutMax = network.MaxMillis
		f.Params.MaxWallets = 20_000
	})
	list := c.populate(*population, b.N+1)
	debug.FreeOSMemory()

	var helpers sync.WaitGroup

	ctx, stop := context.WithCancel(b.Context())
	defer stop()

	var resident float64

	helpers.Go(func() { gcpace.Run(ctx) })
	helpers.Go(func() { resident = mostResident(ctx) })

	cfg := c.config(0, false)
	cfg.Settings.History.Size = "6GiB"
	began := time.Now()

	if err := c.startConfig(0, cfg); err != nil {
		b.Fatal(err)
	}

	c.seen()
	c.settled(c.take(0, list[0]))

	voted := time.Since(began)
	m := meter.Start(b)

	defer startTimedProfile(b)()

	b.ResetTimer()
	c.flood(list[1:])
	c.wait("all are settled", func() bool { return c.nodes[0].pool.Stats().Intents == 0 })
	m.Report(b, b.N)

	stop()
	helpers.Wait()
	c.settled([]intent.ID{*c.submit(0, list[b.N])[0].ID})
	b.ReportMetric(voted.Seconds(), "s-to-vote")
	b.ReportMetric(resident/(1<<20), "MiB-resident")
}

// populate gives the first node a state of wallets, and returns payments among them. Only the payers have keys.
func (c *cluster) populate(count, payments int) (list []*intent.Signed) {
	random := rand.NewChaCha8([32]byte{})
	draw := rand.New(random)
	wallets := make([]*testWallet, count)
	payers := make([]int, payments)

	for i := range payers {
		payers[i] = draw.IntN(count)
		wallets[payers[i]] = consensustest.NewWallet(payers[i])
	}

	for n := range wallets {
		if wallets[n] == nil {
			wallets[n] = &testWallet{}
			_, _ = random.Read(wallets[n].Public[:])
		}
	}

	h := c.past(0, nil, nil)
	for from := 0; from < count; from += 10_000 {
		h.welcome(wallets[from : from+10_000])
	}

	_, err := snapshot.ImportDir(c.dataDir(0), c.file, bytes.NewReader(h.snapshot()))
	h.must(err)
	h.must(c.renewVotes(0))

	for _, n := range payers {
		list = append(list, c.pay(wallets[n], wallets[(n+1+draw.IntN(count-1))%count], 1+draw.Uint64N(1000)))
	}

	return list
}

// unscanned is a store without sessions and requests. It spares a MemStore the sorting of its keys at each height.
type unscanned struct{ ledger.Store }

func (unscanned) Iterate([]byte, func(key, value []byte) bool) error { return nil }

// welcome settles a height in which wallets deposit and pay once, without signatures.
func (h *archived) welcome(wallets []*testWallet) {
	c := h.c
	mint := c.file.Mints[0].Mint
	in := &ledger.Input{Time: time.Now().Unix()}

	for n, w := range wallets {
		c.vault.Deposit(mint, c.vault.Open(mint, w.Public), 1<<30)

		w.Nonce++
		pay := intent.Intent{
			Network: c.net.Hash, Kind: intent.Pay, From: w.Public, To: &wallets[n^1].Public, Mint: &mint, Amount: 1000,
			Nonce: w.Nonce, Created: in.Time, Expires: in.Time + 60,
		}
		in.Intents = append(in.Intents, ledger.BatchIntent{ID: intent.ID(w.Public), Signed: &intent.Signed{Intent: pay}})
	}

	state, err := ledger.Load(c.file, unscanned{&h.store})
	h.must(err)
	events, err := h.view.Events(state.Cut().Number, c.vault.Cut().Number)
	h.must(err)
	op, err := state.Open(events)
	h.must(err)
	res, err := op.Execute(in)
	h.must(err)

	fields := ledger.HeaderFields{Leader: op.Members()[0].Key, VRFProof: []byte{1}, Batch: ledger.BlockCID(nil), Bytes: 1}
	h.settle(res, res.Header(in, fields))
	c.vault.Forget(op.Cut().Number)
}

// mostResident returns the most bytes that the process has resident until ctx ends.
func mostResident(ctx context.Context) (most float64) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))

	for tick := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-tick {
		families, _ := registry.Gather()
		for _, f := range families {
			if f.GetName() == "process_resident_memory_bytes" {
				most = max(most, f.GetMetric()[0].GetGauge().GetValue())
			}
		}
	}

	return most
}
