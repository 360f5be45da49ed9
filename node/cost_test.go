//go:build !race

package node

import (
	"runtime"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// serial hides a test's method Parallel, which a cluster would call.
type serial struct{ testing.TB }

// TestTheCostOfAPayment counts what each of four members writes and allocates for payments that come in lists. They see
// no settlement until all are pooled, so the sizes of the heights do not depend on the machine's speed. The test is
// not parallel, and not for the race detector, because it counts the allocations of the process.
func TestTheCostOfAPayment(t *testing.T) {
	const payments, maxKeys, maxAllocations = 20_000, 1.1, 55

	c := newClusterWith(serial{t}, 4, func(f *network.File) {
		// A view ends only if the machine is so slow that its proposal is refused as stale.
		f.Params.ViewTimeout, f.Params.ViewTimeoutMax = 30_000, 30_000
	})

	wallets := make([]*testWallet, 10_000)
	for i := range wallets {
		wallets[i] = c.wallet(i, 1<<30)
	}

	for i := range c.nodes {
		cfg := c.config(i, true)
		cfg.Settings.History.Size = "6GiB" // the bound, on which the size of a transaction depends

		if err := c.startConfig(i, cfg); err != nil {
			t.Fatal(err)
		}
	}

	c.seen()
	c.settled(c.take(0, c.pay(wallets[0], wallets[1], 1))) // this height records the wallets
	c.awaitIndexed(c.vault.Cut().Number)

	freeze := func(on bool) {
		for _, n := range c.nodes {
			n.vault.(*consensustest.View).Freeze(on)
		}
	}
	freeze(true)
	c.take(0, c.pay(wallets[0], wallets[1], 1))

	all := func(ok func(*running) bool) func() bool {
		return func() bool { return !slices.ContainsFunc(c.nodes, func(n *running) bool { return !ok(n) }) }
	}
	c.wait("a height is decided", all(func(n *running) bool { return n.status.Status().Provisional }))

	count := func() (keys, bytes, allocations float64) {
		var m runtime.MemStats

		runtime.ReadMemStats(&m)

		each := float64(payments * len(c.nodes))
		for _, n := range c.nodes {
			traffic := n.store.Traffic()
			keys += float64(traffic.Keys) / each
			bytes += float64(traffic.WrittenBytes) / each
		}
		return keys, bytes, float64(m.Mallocs) / each
	}

	list := c.drawnPayments(wallets, payments, true)
	keysBefore, bytesBefore, allocationsBefore := count()

	c.flood(list)
	c.wait("all are pooled", all(func(n *running) bool { return n.pool.Stats().Intents > payments }))
	freeze(false)
	c.wait("all are settled", all(func(n *running) bool { return n.pool.Stats().Intents == 0 }))

	keys, bytes, allocations := count()
	keys, bytes, allocations = keys-keysBefore, bytes-bytesBefore, allocations-allocationsBefore
	t.Logf("per payment and member: %.2f keys, %.0f bytes, %.1f allocations, in %d heights",
		keys, bytes, allocations, c.nodes[0].status.Status().Height-2)

	if keys > maxKeys || allocations > maxAllocations {
		t.Errorf("got %.2f keys and %.1f allocations per payment, want at most %v and %v",
			keys, allocations, maxKeys, maxAllocations)
	}
}
