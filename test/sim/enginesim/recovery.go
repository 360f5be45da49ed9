package enginesim

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

const (
	// maxProbes is the number of payments within which a recovered network must be as good as new. Each takes a height.
	maxProbes = 4
	// maxSpoiledProbes bounds the payments that do not count, because the leader's clock keeps it from confirming.
	maxSpoiledProbes = 8
	// executionTime is how long a node may take to execute a decision, beside its messages: a retry after a second,
	// and two overloaded workers.
	executionTime = 2200 * time.Millisecond
)

// unrecovered describes what a node still has to get over by itself, and returns "" if there is nothing.
func (c *oracle) unrecovered() string {
	for _, n := range c.w.honestNodes() {
		p := n.process

		switch s := p.status(); {
		case p.engine.Paused():
			return n.String() + " waits for room"
		case s.Halted != "":
			return n.String() + " has stopped voting"
		case s.Objection != nil && c.w.scenario.ClusterLag == 0 && n.role.Skew.Abs() < time.Second:
			return n.String() + " objects to confirmations: " + s.Objection.Error()
		case p.VoteLog.Incomplete() && p.votes.Loss().Through.Height == 0:
			return n.String() + " does not know for how long it has to be silent"
		}
	}

	return c.unreportedVoid()
}

// untried describes what only another payment can show of a recovered network, and returns "" if there is nothing.
func (c *oracle) untried() string {
	w := c.w
	for _, n := range w.honestNodes() {
		if n.process.VoteLog.Incomplete() {
			return n.String() + " does not vote again"
		}
	}

	isNew := func(o *order) bool { return o.signedAt >= w.end }
	confirms := slices.ContainsFunc(c.confirmations, func(x *confirmation) bool {
		return slices.ContainsFunc(x.orders, isNew)
	})

	if w.scenario.Window > 0 && w.scenario.ClusterLag == 0 && !confirms {
		return "the network does not confirm again"
	}

	return ""
}

// probe makes another payment. It comes after all else has settled, so that it heals nothing.
func (c *oracle) probe(untried string) {
	w := c.w
	if c.probes == maxProbes {
		w.fail("%d payments after the recovery have settled, and %s", maxProbes, untried)
		return
	}

	if c.hasSkewedLeader() && c.spoiledProbes < maxSpoiledProbes {
		c.spoiledProbes++
	} else {
		c.probes++
	}

	c.probedAt = w.now
	w.wallets.submit(w.wallets.pay(w.wallets.prober(), w.wallets.all[0], 1))
}

// hasSkewedLeader reports whether the next proposal is due from a node whose clock is wrong.
func (c *oracle) hasSkewedLeader() bool {
	return slices.ContainsFunc(c.w.honestNodes(), func(n *node) bool {
		return n.role.Skew.Abs() >= time.Second && n.process.status().Leader == n.key.public
	})
}

// checkExecutions checks that no node sits on a decision for which it has the events and can get the blocks. Its clock
// and its endpoints matter only for a first proposal.
func (c *oracle) checkExecutions() {
	w := c.w
	for _, n := range w.honestNodes() {
		p := n.process
		if p == nil {
			continue
		}

		switch inst, waits := c.couldExecute(p); {
		case !waits || inst != p.seen.unexecuted:
			p.seen.unexecuted = inst
			p.seen.unexecutedSince = w.now
		case w.now-p.seen.unexecutedSince > executionTime+4*w.scenario.Latency:
			w.fail("%v has decided %s and has all that it needs, and does not execute it", n, describe(inst))
		}
	}
}

// couldExecute returns the instance of a decision that a node has not executed although nothing is in its way.
func (c *oracle) couldExecute(p *process) (ledger.Instance, bool) {
	s := p.status()
	if s.Phase != agreement.PhaseDecided || s.Provisional || p.disk.hasFailed() || !c.w.links.isSound() {
		return ledger.Instance{}, false
	}

	if p.seen.lateAnswer.covers(c.w.now) || p.shortage.covers(c.w.now) || p.engine.Paused() {
		return ledger.Instance{}, false
	}

	inst, _ := p.engine.Standing()
	body := c.bodies[c.digests[inst]]

	if head, _ := p.Vault.Head(); body == nil || cutOf(inst, body).Number > head.Number {
		return ledger.Instance{}, false
	}

	serves := func(n *node) bool { return n.process != nil && n.process.blocks.keepsAll(inst, body) }
	if !slices.ContainsFunc(c.w.nodes, serves) {
		return ledger.Instance{}, false
	}

	c.w.reach(Unexecuted)

	return inst, true
}

func cutOf(inst ledger.Instance, body []byte) ledger.Cut {
	if inst.Slice != 0 {
		return sure(ledger.ParseSlice(body)).Cut
	}

	return sure(ledger.ParseHeader(body)).Cut
}
