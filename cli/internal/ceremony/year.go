package ceremony

import (
	"cmp"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/network"
)

// What a height costs if one transaction settles it. docs/performance.md, "A busy year", has the method.
const (
	// prunedBytes stay of a pruned height, and voteBytes for each signature of its certificate.
	prunedBytes = 910
	voteBytes   = 110
	// thinnedBytes stay of a thinned height.
	thinnedBytes = 80
	// sharePrunedBytes and shareThinnedBytes are for the two events that a settlers' share adds.
	sharePrunedBytes  = 310
	shareThinnedBytes = 132
	// heightLamports are the base fee and the lowest priority fee.
	heightLamports = 5500
	// heightCalls go from a node to its endpoint for each height, and dailyCalls besides.
	heightCalls = 6
	dailyCalls  = 25_000
)

const (
	yearDays = 365
	// assumedMembers is the committee of a draft that has none yet.
	assumedMembers = 7
)

// BusyYear describes what a year costs in which payments never pause, and advises a window if that would save much.
// On mainnet it advises none, because the founders have turned the default down.
func BusyYear(f *network.File) string {
	interval := time.Duration(max(f.Params.Tick, 1)) * time.Millisecond
	if f.Params.Slice > 0 {
		interval = time.Duration(f.Params.MaxWait) * time.Millisecond
	}

	text := fmt.Sprintf("a busy year, with a height every %s, takes about\n%s", interval, yearCosts(f, interval))
	if interval >= DefaultWindow || f.Cluster.String() == clusters.Mainnet {
		return text
	}

	return text + fmt.Sprintf("consider --window %s, with which it takes about\n%s",
		DefaultWindow, yearCosts(f, DefaultWindow))
}

// yearCosts returns indented lines about a year with a height in each interval.
func yearCosts(f *network.File, interval time.Duration) string {
	heights := float64(yearDays*24*time.Hour) / float64(interval)
	quorum := 2*cmp.Or(len(f.Members), assumedMembers)/3 + 1
	pruned := float64(prunedBytes + quorum*voteBytes)
	thinned := float64(thinnedBytes)

	if f.Params.SettlerBps > 0 {
		pruned += sharePrunedBytes
		thinned += shareThinnedBytes
	}

	return fmt.Sprintf("  %.1f GB of each node's disk for good (%.1f GB without thinning),\n"+
		"  %.1f SOL from all members together, and %.0f million RPC calls per node\n",
		heights*thinned/1e9, heights*pruned/1e9, heights*heightLamports/1e9, (heights*heightCalls+yearDays*dailyCalls)/1e6)
}
