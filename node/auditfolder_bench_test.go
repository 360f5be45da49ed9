package node

import (
	"runtime"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/history/audit"
	"github.com/phantom-paradox/paradox/test/meter"
)

// BenchmarkFolderAudit compares the audits of 1,000 and 10,000 heights. Each height has a payment and a new wallet, so
// the state grows too. The heap includes it.
func BenchmarkFolderAudit(b *testing.B) {
	const few = 1000

	h := newOldHome(b, intent.Hash{2})
	h.isSkipping = true
	folder := audit.Folder(b.TempDir())
	payer := h.wallet(0, 1<<40)

	var batches []ledger.CID

	for range 10 * few {
		h.settleInto(folder, h.payment(payer, h.strangers(1)[0], ""))

		batches = append(batches, h.lastBatch)
	}

	h.close()

	// The sizes take turns, so that other load on the machine affects both.
	var short, long auditCost

	for b.Loop() {
		short.measure(b, h.auditorConfig(), folder, batches[:few])
		long.measure(b, h.auditorConfig(), folder, batches)
	}

	b.ReportMetric(short.used.Seconds()/float64(b.N), "cpu-s/1000")
	b.ReportMetric(long.used.Seconds()/float64(b.N), "cpu-s/10000")
	b.ReportMetric(short.heap, "heap-MB/1000")
	b.ReportMetric(long.heap, "heap-MB/10000")

	if long.used > 12*short.used || long.heap > 2*short.heap {
		b.Errorf("got %+v and %+v, want at most 12 times the processor time and twice the heap", short, long)
	}
}

// An auditCost has the processor time of some audits, and the most live heap that one has added, in MB.
type auditCost struct {
	used time.Duration
	heap float64
}

func (c *auditCost) measure(b *testing.B, cfg Config, folder audit.Folder, batches []ledger.CID) {
	liveHeap := func() float64 {
		var stats runtime.MemStats

		runtime.GC()
		runtime.GC() // The second one empties the pools.
		runtime.ReadMemStats(&stats)

		return float64(stats.HeapAlloc) / 1e6
	}

	before := liveHeap()
	m := meter.Start(b)

	sample := func(height uint64) {
		if int(height)%(len(batches)/2) == 0 {
			m.Pause(b)

			c.heap = max(c.heap, liveHeap()-before)

			m.Resume(b)
		}
	}
	if _, err := AuditFolder(b.Context(), cfg, folder, batches[len(batches)-1], time.Minute, sample); err != nil {
		b.Fatal(err)
	}

	c.used += m.Used(b)
}
