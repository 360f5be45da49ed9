package node

import (
	"runtime"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// BenchmarkBoundedDisk settles payments on a node whose database is bounded to 200 MiB, and reports the most that it took. A million of them:
// go test ./node -run XXX -bench BoundedDisk -benchtime 1000000x -timeout 0
func BenchmarkBoundedDisk(b *testing.B) {
	const wallets, each, bound = 16, 64, "200MiB"
	c := newCluster(b, 1)
	cfg := c.config(0, true)
	cfg.Settings.History.Size = bound
	if err := c.startConfig(0, cfg); err != nil {
		b.Fatal(err)
	}
	var list [wallets]*testWallet
	for i := range list {
		list[i] = c.wallet(i, 1_000_000_000_000)
	}
	c.seen()
	n, most, next := c.nodes[0], uint64(0), 0

	for sent := 0; sent < b.N; {
		var pays []*intent.Signed
		for i := range min(wallets*each, b.N-sent) {
			pays = append(pays, c.pay(list[i%wallets], list[(i+1)%wallets], 1000))
		}
		c.take(0, pays...)
		sent += len(pays)
		c.wait("all are settled", func() bool { return n.pool.Stats().Intents == 0 })

		u, err := n.store.Usage()
		if err != nil {
			b.Fatal(err)
		}
		most = max(most, u.Tree+u.Values)
		if sent >= next {
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			b.Logf("%8d intents, height %5d, kept from %5d: %4d MB of disk, %4d MB of heap", sent, n.status.Status().Height, n.pruner.Report().First,
				(u.Tree+u.Values)>>20, m.HeapAlloc>>20)
			next = sent + max(b.N/50, wallets*each)
		}
	}
	b.ReportMetric(float64(most>>20), "MB-at-most")
}
