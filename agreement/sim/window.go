package sim

import (
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// With Scenario.Window the machines decide some slices before each header. That tests them across the instances of
// one height. The slices mean nothing here: test/sim/enginesim runs the real rules of a window.

// maxSlices is the number of slices that the longest heights have.
const maxSlices = 4

// next returns the first slice of a header's instance that the node has not stored, or else that instance.
func (n *node) next(inst ledger.Instance) ledger.Instance {
	count := 1 + (uint32(inst.Height)+inst.Generation)%maxSlices
	for inst.Slice = 1; n.w.s.Window && inst.Slice <= count; inst.Slice++ {
		if !n.slices[inst] {
			return inst
		}
	}
	return inst.OfHeader()
}

// confirm stores that a slice is decided, and begins the next round.
func (n *node) confirm(inst ledger.Instance) {
	n.slices[inst] = true
	n.w.res.Slices++
	n.plan(0, n.begin)
}

// awaitSlice lets the node learn that an honest member has decided a slice, as the vault shows that of a header.
func (n *node) awaitSlice(inst ledger.Instance) {
	if inst.Slice == 0 {
		return
	}

	n.plan(time.Second, func() {
		switch _, decided := n.w.watch.decided[inst]; {
		case n.inst != inst || n.slices[inst]:
		case decided:
			n.confirm(inst)
		default:
			n.awaitSlice(inst)
		}
	})
}
