package enginesim

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// checkProgress ends the run when nothing is left that must happen, and fails it when the bound has passed.
func (c *oracle) checkProgress() {
	w := c.w
	open := c.unfinished()
	if open == "" {
		w.result.Recovery = cmp.Or(w.result.Recovery, w.now-w.end)
		open = c.unrecovered()
	}

	switch late := open != "" && w.now-max(w.end, c.probedAt) > w.scenario.Bound(); {
	case late && c.isCertificateLost():
		w.done = true
	case late:
		w.fail("%v after the end of the faults, %s", w.scenario.Bound(), open)
	case open != "":
	case c.untried() != "":
		c.probe(c.untried())
	default:
		w.done = true
		c.checkAllAnswers()
	}
}

// isCertificateLost reports whether no honest node has the certificate of the vault's height, and the members that have
// kept their votes are not a quorum that could make another. No protocol ends that.
func (c *oracle) isCertificateLost() bool {
	w := c.w
	height := w.cluster.vault.Height

	var kept, all int

	for _, n := range w.nodes {
		weight := 0
		if i := w.cluster.vault.MemberIndex(n.key.public); i >= 0 {
			weight = int(w.cluster.vault.Members[i].Weight)
		}

		all += weight

		switch p := n.process; {
		case !n.honest():
		case p == nil, p.status().Height >= height, sure(p.Records.Certificate(height)) != nil:
			return false
		case !p.VoteLog.Incomplete():
			kept += weight
		}
	}

	return 3*kept <= 2*all
}

// unfinished describes something that must still happen, and returns "" if there is nothing.
func (c *oracle) unfinished() string {
	w := c.w
	if len(w.cluster.waiting) > 0 {
		return "a transaction waits"
	}

	if len(w.approved(c.epoch())) > 0 {
		return "an amendment is approved and not adopted"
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
	if c.w.scenario.SubmitsOnce && o.acknowledged && len(o.keptBy) == 0 {
		return false // the node that had it has lost its disk
	}
	if o.Kind == intent.Revoke {
		return c.isLasting(*o.To)
	}

	if o.Kind == intent.Session && !c.opensFirst(o) {
		return false // after a void, the session that was to replace it has come first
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

// checkAllAnswers checks what each honest node has recorded of each intent. It must know those that have settled in a
// height that it holds.
func (c *oracle) checkAllAnswers() {
	for _, n := range c.w.honestNodes() {
		p := n.process
		gaps := sure(p.Records.Gaps())

		for _, o := range c.w.wallets.orders {
			if c.readAnswer(p, o); o.settledIn != 0 && gaps.Holds(o.settledIn) && !p.Records.HasOutcome(o.id) {
				c.w.fail("%v has no record of %v, which has settled", n, o)
			}
		}

		c.checkHistory(p)
	}
}

// checkParked checks, when a node has looked at the vault, that it would propose each covered payment that it has.
// Another leader would hide that it does not.
func (c *oracle) checkParked(p *process) {
	w := c.w
	s := p.status()
	head, slot := p.Vault.Head()
	newest := w.cluster.events[len(w.cluster.events)-1]

	isCurrent := s.Synced && c.isNext(s.Height+1) && head.Number == newest.Number && p.Vault.Err() == nil &&
		slot >= newest.Slot+w.file.Params.CutMargin && w.cluster.vault.Pending == nil
	if !isCurrent || s.Phase == agreement.PhaseDecided || p.disk.hasFailed() {
		return
	}

	candidates := p.Pool.Proposable(math.MaxInt64)

	for _, e := range p.Pool.All() {
		o := w.wallets.byID[e.ID]
		isFree := o.Kind == intent.Pay && e.ReservedBy == 0 && len(e.Bundles) > 0
		isRevoked := s.Union != nil && s.Union.Revokes(o.From, o.SigningKey())
		isEarly := e.Code == intent.NotYetValid && o.Created >= p.clock().Unix()

		if !isFree || isRevoked || isEarly || !c.mustSettle(o, w.cluster.entries()) {
			continue
		}

		if o.Amount > funds {
			w.reach(FundedLater)
		}

		isCandidate := slices.ContainsFunc(candidates, func(x ledger.Candidate) bool { return x.ID == o.id })
		if !isCandidate && !keepsItsCut(s.Union, s.Opening) {
			w.fail("%v leaves %v out of its selections, although it is covered", p.node, o)
		}
	}
}

// keepsItsCut reports whether the confirmed slices are not valid at the newest cut. Its deposits then count only in
// the next height (docs/spec/slices.md, rule 13).
func keepsItsCut(u *ledger.Union, newest *ledger.Opening) bool {
	if u == nil || u.Newest() == nil || newest.Cut() == u.Opening().Cut() {
		return false
	}

	_, err := u.Top(newest, u.Time())

	return errors.Is(err, ledger.ErrBatch)
}
