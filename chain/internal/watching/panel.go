package watching

import (
	"slices"

	"github.com/phantom-paradox/paradox/chain"
)

// A Panel has the indexes of the sources that can vouch for the vault: all that have not named another cluster. The
// number that must agree follows from it, and an answer of any other source does not count. So a source that leaves the
// panel takes its word with it, and one that returns raises the threshold before it is heard.
type Panel []int

// fullPanel returns the panel of all of n sources.
func fullPanel(n int) Panel {
	p := make(Panel, n)
	for i := range p {
		p[i] = i
	}

	return p
}

// has reports whether a source can vouch.
func (p Panel) has(source int) bool { return slices.Contains(p, source) }

// need returns how many sources must agree.
func (p Panel) need() int { return min(chain.AgreeingSources, len(p)) }

// agreed returns the highest of these values that enough sources reach, or 0 if there are too few.
func (p Panel) agreed(values []uint64) uint64 {
	if len(values) < p.need() {
		return 0
	}

	return slices.Sorted(slices.Values(values))[len(values)-p.need()]
}
