package node

import (
	"runtime"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// BenchmarkBoundedDisk settles payments on a node whose database is bounded to 200 MiB, or by its volume, and prints the most disk and memory that
// each tenth of them took. `make volume` runs a million of them on a volume of 200 MiB.
func BenchmarkBoundedDisk(b *testing.B) {
	const wallets, each, parts = 16, 128, 10
	c := newClusterWith(b, 1, func(f *network.File) { f.WithdrawDelay, f.DropTime = 4, 2 }) // the heights of the longest exit stay, whatever the bound
	cfg := c.config(0, true)
	cfg.Settings.History.Size = "200MiB"
	if err := c.startConfig(0, cfg); err != nil {
		b.Fatal(err)
	}

	var list [wallets]*testWallet
	for i := range list {
		list[i] = c.wallet(i, 1_000_000_000_000)
	}
	c.seen()

	n, part := c.nodes[0], 1
	var disk, memory uint64
	settled := func() bool {
		u, err := n.store.Usage()
		if err != nil || n.store.Failures() > 0 {
			b.Fatalf("got %d writes that failed with %+v, %v; want none", n.store.Failures(), u, err)
		}
		disk, memory = max(disk, u.Tree+u.Values), max(memory, runtimeMemory())
		return n.pool.Stats().Intents == 0
	}

	for sent := 0; sent < b.N; {
		var pays []*intent.Signed
		for i := range min(wallets*each, b.N-sent) {
			pays = append(pays, c.pay(list[i%wallets], list[(i+1)%wallets], 1000))
		}
		c.take(0, pays...)
		sent += len(pays)
		c.wait("all are settled", settled)

		if sent >= b.N*part/parts {
			b.Logf("%8d intents, heights %4d to %4d: at most %3d MiB of disk, %3d MiB of memory", sent, n.pruner.Report().First, n.status.Status().Height, disk>>20, memory>>20)
			part, disk, memory = part+1, 0, 0
		}
	}
}

// runtimeMemory returns the bytes that Go's runtime holds: heap, garbage and stacks. Mapped files are not among them; the system takes their pages
// back when it needs them.
func runtimeMemory() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.Sys - m.HeapReleased
}
