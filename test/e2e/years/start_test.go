//go:build upgrade && linux

package years

import (
	"slices"
	"testing"
	"time"
)

// BenchmarkStart measures from a member's start to the receipt of a new payment, at a million thinned heights and at
// ten thousand. It reports the medians.
func BenchmarkStart(b *testing.B) {
	nets := []*net{found(b, *current), found(b, *current)}

	for i, heights := range []uint64{10_000, 1_000_000} {
		nets[i].ageThinned(heights)
	}

	var young, old []float64

	for b.Loop() {
		young = append(young, nets[0].secondsToReceipt())
		old = append(old, nets[1].secondsToReceipt())
	}

	b.ReportMetric(median(old), "start-s")
	b.ReportMetric(median(old)/median(young), "ratio")
	nets[1].inHome(func(h *home) {
		u, err := h.store.Usage()
		h.must(err)
		b.ReportMetric(float64(u.Tree+u.Values)/float64(h.height()), "B/height")
	})
}

func (n *net) secondsToReceipt() float64 {
	n.startChain()
	defer n.down()

	began := time.Now()

	n.startMember(*current, "")
	n.awaitSynced()
	n.pay()

	return time.Since(began).Seconds()
}

func median(list []float64) float64 { return slices.Sorted(slices.Values(list))[len(list)/2] }
