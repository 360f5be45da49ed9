package enginesim

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
)

// A confirmation is a slice with intents that one node has reported.
type confirmation struct {
	node   *node
	slice  *ledger.Slice
	orders []*order
	// announced is set once the node has published its void. crashed is set if it has crashed since the
	// confirmation, which can lose that event, and erased if it has lost its records too.
	announced, crashed, erased bool
}

// A generationEnd is the cause that ended a generation, and the cluster's time then, in unix seconds.
type generationEnd struct {
	cause string
	time  int64
}

func (c *oracle) confirmed(p *process, u *ledger.Union) {
	x := &confirmation{node: p.node, slice: u.Newest(), orders: c.ordersOf(u.AddedIDs())}
	c.confirmations = append(c.confirmations, x)
	c.w.note("%v confirms %v in %s", p.node, x.orders, describe(x.slice.Instance))
	c.w.reach(Confirmation)
	c.w.timeSlice(p.node, x.slice)
	c.checkTime(describe(x.slice.Instance), x.slice.Time)
	c.checkConfirmation(x)
}

func (c *oracle) endGeneration(cause string) {
	c.w.note("the vault ends generation %d: %s", len(c.generations), cause)
	c.w.reach(cause)

	c.generations = append(c.generations, generationEnd{cause, c.w.cluster.clock.Time})
	for _, x := range c.confirmations {
		c.checkConfirmation(x)
	}
}

// settledAs returns the settled header of a height, or nil.
func (c *oracle) settledAs(height uint64) *decision {
	if height > uint64(len(c.settled)) {
		return nil
	}
	return c.settled[height-1]
}

// isVoid reports whether the vault has left a generation without settling a height in it.
func (c *oracle) isVoid(height uint64, generation uint32) bool {
	d := c.settledAs(height)
	return int(generation) < len(c.generations) && (d == nil || d.Generation != generation)
}

// checkConfirmation checks that a confirmation has held, or has become void only after it ceased to count.
func (c *oracle) checkConfirmation(x *confirmation) {
	s := x.slice
	if c.isVoid(s.Height, s.Generation) {
		if end, until := c.generations[s.Generation], s.Until(c.w.file); end.time < until && c.promises(end) {
			c.w.fail("a %s voids %s %d s before its confirmations cease to count",
				end.cause, describe(s.Instance), until-end.time)
		}
		return
	}

	for _, o := range x.orders {
		if c.settledAs(s.Height) != nil && o.settledIn != s.Height {
			c.w.fail("%v has confirmed %v in %s, and the height has settled without it", x.node, o, describe(s.Instance))
		}
	}
}

// promises reports whether the end of a generation must come after its confirmations have ceased to count. The drop
// time runs by the cluster's clock alone, so that holds for a drop only if this clock is right.
func (c *oracle) promises(end generationEnd) bool {
	return end.cause == ForcedWithdrawal || c.w.scenario.ClusterLag == 0 && c.w.cluster.faults[SlowClock] == 0
}

// voided checks a void that a node reports.
func (c *oracle) voided(p *process, e consensus.HeightEvent) {
	c.w.reach(Void)
	if !c.isVoid(e.Height, e.Generation) {
		c.w.fail("%v reports a void of height %d, whose generation %d has held", p.node, e.Height, e.Generation)
	}

	for _, x := range c.confirmations {
		if x.node == p.node && x.slice.Height == e.Height && x.slice.Generation == e.Generation {
			x.announced = true
			if x.crashed {
				c.w.reach(VoidAfterCrash)
			}
		}
	}
}

// crashed notes that a node may have lost its events.
func (c *oracle) crashed(n *node) {
	for _, x := range c.confirmations {
		x.crashed = x.crashed || x.node == n
	}
}

// erased notes that a node may have lost its slices.
func (c *oracle) erased(n *node) {
	for _, x := range c.confirmations {
		x.erased = x.erased || x.node == n
	}
}

// unreportedVoid describes an intent that a node has confirmed, that did not settle in its height, and whose void the
// node has not stored and announced. It returns "" if there is none. The nodes have followed the vault to its end.
func (c *oracle) unreportedVoid() string {
	for _, x := range c.confirmations {
		s := x.slice
		if x.erased || !c.isVoid(s.Height, s.Generation) {
			continue
		}

		held := sure(x.node.process.Records.Gaps()).Holds(s.Height)
		stored := x.storedVoids()

		for _, o := range x.orders {
			// Of a height that it has skipped, a node knows only the nonces. Pruning deletes the intents of a void.
			unknown := !held && (c.w.scenario.Prunes || c.w.wallets.isNonceUsed(o))
			reported := slices.Contains(stored, o) && (x.announced || x.crashed)

			if o.settledIn != s.Height && !unknown && !reported {
				return fmt.Sprintf("%v has confirmed %v in %s, and does not report the void", x.node, o, describe(s.Instance))
			}
		}
	}
	return ""
}

// storedVoids returns the intents that the node's records have as void in the confirmation's height and generation.
func (x *confirmation) storedVoids() (out []*order) {
	must(x.node.process.Records.VoidIntents(x.slice.Height, x.slice.Generation, func(v records.VoidIntent) bool {
		out = append(out, x.node.w.wallets.byID[v.ID])
		return true
	}))
	return out
}

// checkUnpin checks that a node keeps the bundles of a stored slice until it has recorded whether that is void. After a
// crash at this moment, it could not tell otherwise.
func (c *oracle) checkUnpin(n *node, owner string, list []ledger.CID) {
	p := n.process
	if p == nil || p.dead || p.hadBadDisk || p.disk.hasFailed() {
		return
	}

	defer p.disk.spare()()

	isListed := func(b ledger.BundleRef) bool { return slices.Contains(list, b.Bundle) }

	for _, x := range c.confirmations {
		s := x.slice
		if x.node != n || owner != batch.PinOwner(s.Height) || !slices.ContainsFunc(s.Bundles, isListed) {
			continue
		}

		if sure(p.Records.Slice(s.Instance)) != nil && sure(p.Records.Void(s.Height, s.Generation)) == nil {
			c.w.fail("%v unpins a bundle of %s, which it still stores and has not found void", n, describe(s.Instance))
		}
	}
}
