package sim

import (
	"fmt"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// checkProgress ends the run when nothing is left that must happen, and fails it when the bound has passed.
func (c *oracle) checkProgress() {
	w := c.w
	switch open, waited := c.unfinished(), w.now-w.end; {
	case open == "":
		w.done, w.result.Recovery = true, waited
		c.checkVoidsReported()
		c.checkAllAnswers()
	case waited > w.scenario.Bound():
		w.fail("%v after the end of the faults, %s", w.scenario.Bound(), open)
	}
}

// unfinished describes something that must still happen, and returns "" if there is nothing.
func (c *oracle) unfinished() string {
	w := c.w
	if len(w.cluster.waiting) > 0 {
		return "a transaction waits"
	}

	entries := w.cluster.entries()
	for _, o := range w.wallets.orders {
		if c.mustSettle(o, entries) {
			return fmt.Sprintf("%v is covered and has not settled", o)
		}
	}

	for _, x := range c.confirmations {
		if s := x.slice; c.settledAs(s.Height) == nil && !c.isVoid(s.Height, s.Generation) {
			return describe(s.Instance) + " is confirmed, and neither settled nor void"
		}
	}

	for _, n := range w.nodes {
		if !n.honest() {
			continue
		}
		if p := n.process; p == nil || !p.status().Synced || p.status().Height != w.cluster.vault.Height ||
			p.status().Generation != w.cluster.vault.Generation {
			return n.String() + " has not caught up with the vault"
		}
	}
	return ""
}

// mustSettle reports whether an intent has not settled and nothing stands in its way. A payment is covered if the
// wallet has enough for it and for all its other intents that could come first.
func (c *oracle) mustSettle(o *order, entries []vault.Entry) bool {
	if o.settledIn != 0 || o.optional {
		return false
	}
	if o.Kind == intent.Revoke {
		return c.isLasting(*o.To)
	}

	spent, spentByKey := uint64(0), uint64(0)
	for _, other := range c.w.wallets.orders {
		if other.From != o.From || other.settledIn != 0 || other.forged {
			continue
		}
		if spent += other.spends(); other.SigningKey() == o.SigningKey() {
			spentByKey += other.spends()
		}
	}
	if o.Signer != nil && (!c.isLasting(*o.Signer) || spentByKey > c.sessions[*o.Signer].left) {
		return false
	}

	for _, e := range entries {
		if e.Owner == o.From {
			return o.Kind != intent.Pay || spent+e.Requested <= e.Available
		}
	}
	return false
}

// isLasting reports whether a key has a settled session that outlasts the run.
func (c *oracle) isLasting(key intent.Key) bool {
	s := c.sessions[key]
	return s != nil && s.expires > startTime+lifetime/2
}

// checkAllAnswers checks what each honest node has recorded of each intent. It must know those that have settled.
func (c *oracle) checkAllAnswers() {
	for _, n := range c.w.nodes {
		if !n.honest() {
			continue
		}

		for _, o := range c.w.wallets.orders {
			if c.readAnswer(n.process, o); o.settledIn != 0 && !n.process.Records.HasOutcome(o.id) {
				c.w.fail("%v has no record of %v, which has settled", n, o)
			}
		}
	}
}
