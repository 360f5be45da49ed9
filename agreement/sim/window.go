package sim

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	at "github.com/phantom-paradox/paradox/agreement/agreementtest"
	"github.com/phantom-paradox/paradox/agreement/internal/mutation"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// With Scenario.Window a height is a series of slices and then a header (docs/spec/slices.md). Each
// names the slice before it, and the header's name for the last one stands for the union.

// slicesPerHeight is the mean number of slices that honest leaders give a height.
const slicesPerHeight = 3

// next returns the instance that follows the stored slices of a header's instance, and the newest of them.
func (n *node) next(inst ledger.Instance) (ledger.Instance, *at.Header) {
	var newest *at.Header
	for inst.Slice = 1; n.w.s.Window && (newest == nil || !newest.Last); inst.Slice++ {
		c := n.slices[inst]
		if c == nil {
			return inst, newest
		}
		newest, _ = at.ParseHeader(c.Body) // it was certified
	}
	return inst.OfHeader(), newest
}

// tip returns the digest of the newest slice, or zero.
func (n *node) tip() (digest intent.Hash) {
	if n.newest != nil {
		digest = n.newest.Digest()
	}
	return digest
}

// leaders rotates the order of a height so that a slice begins with the leader of the one before.
func (n *node) leaders(order []int, members []network.Member) []int {
	if n.inst.Slice <= 1 {
		return order
	}
	first := slices.Index(order, network.IndexOf(members, n.newest.Leader))
	return slices.Concat(order[first:], order[:first])
}

// continues reports whether a proposal follows this node's slices.
func (n *node) continues(h *at.Header) bool {
	return h.Previous == n.tip() || h.Instance.Slice == 0 && n.w.s.Mutation.Has(mutation.HeaderWithoutSlices)
}

// confirm stores the certificate of a slice, and begins the next round.
func (n *node) confirm(inst ledger.Instance, c *ledger.Certificate) {
	n.slices[inst] = c
	n.w.res.Slices++
	n.plan(0, n.begin)
}

// fetchSlices asks a peer for the certificate of a slice, as often as votes are repeated.
func (n *node) fetchSlices(inst ledger.Instance) {
	if inst.Slice == 0 || n.w.s.Mutation.Has(mutation.NoSliceFetch) {
		return
	}

	n.plan(timing().Rebroadcast+n.w.s.Latency.draw(n.w.r)%time.Second, func() {
		if n.inst != inst || n.slices[inst] != nil {
			return
		}
		peer := n.w.nodes[n.w.r.IntN(len(n.w.nodes))]
		reached := n.w.healed() || n.w.cut[peer.place] == n.w.cut[n.place] && n.w.r.Float64() >= n.w.s.Loss
		if c := peer.slices[inst]; c != nil && reached && !peer.down && peer.honest() {
			n.confirm(inst, c)
			return
		}
		n.fetchSlices(inst)
	})
}

// keepsConfirmed fails the run if a header can be certified beside a slice that it does not take.
func (c *watch) keepsConfirmed(inst ledger.Instance) {
	digest, ok := c.certain[inst.OfHeader()]
	if !ok || !c.w.s.Window {
		return
	}

	taken := map[ledger.Instance]intent.Hash{}
	for h := c.headers[c.headers[digest].Previous]; h != nil; h = c.headers[h.Previous] {
		taken[h.Instance] = h.Digest()
	}
	for slice, confirmed := range c.certain {
		if slice.OfHeader() == inst.OfHeader() && agreement.CompareInstances(slice, inst.OfHeader()) < 0 &&
			taken[slice] != confirmed {
			c.w.fail("the header of %+v lacks a confirmed slice", inst.OfHeader())
		}
	}
}
