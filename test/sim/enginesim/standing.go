package enginesim

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// The oracle's rules for standing sessions and delegations follow docs/spec/standing.md and events.md, without the
// product's ledger.

// standing has what a standing session adds to a session. It is zero for any other.
type standing struct {
	// terms is the intent that has set the terms.
	terms *order
	// start is when the first period began, in unix seconds.
	start int64
	// period is the number of the period in which the key has spent so much.
	period int64
	spent  uint64
}

// pays reports whether the session's payees allow an intent.
func (s *standing) pays(o *order) bool {
	return s.terms == nil || len(s.terms.Payees) == 0 || o.To == nil || slices.Contains(s.terms.Payees, *o.To)
}

// advance brings a session to the period of a time, in unix seconds.
func (s *session) advance(at int64) {
	if s.terms == nil {
		return
	}

	if period := (at - s.start) / periodSeconds; period > s.period {
		s.period = period
		s.spent = 0
	}

	s.left = s.terms.MaxVolume - min(s.terms.MaxVolume, s.spent)
}

// sessionsAt returns copies of the settled sessions, after the delegations up to an event and at a time.
func (c *oracle) sessionsAt(cut uint64, at int64) sessions {
	out := sessions{}
	for key, s := range c.sessions {
		out[key] = new(*s)
		out[key].advance(at)
	}

	for _, e := range c.books.delegations {
		if e.Number <= c.sessionsCut || e.Number > cut {
			continue
		}

		d := e.Delegation
		delete(out, d.Key)

		if d.Actions != 0 {
			out[d.Key] = &session{
				owner: c.books.owners[e.Entry], left: d.Volume, expires: int64(d.End), actions: []intent.Action{"pay"},
			}
		}
	}

	return out
}

// isDelegated reports whether the vault has an event that changes a key's session.
func (c *oracle) isDelegated(key intent.Key) bool {
	return slices.ContainsFunc(c.books.delegations, func(e ledger.Event) bool { return e.Delegation.Key == key })
}

// opened returns the session after an intent of the next height. was is the key's session before that height, and is
// its session after the height's other intents. Both can be nil.
func (c *oracle) opened(where string, o *order, was, is *session, at int64) *session {
	next := sessionOf(o)
	isStanding := is != nil && is.terms != nil && at < is.expires

	switch {
	case o.Replaces == 0 && isStanding:
		c.w.fail("%s has %v, although its key has a standing session", where, o)
	case o.Replaces == 0:
	case !isStanding || was == nil || was.terms != is.terms || is.terms.Nonce != o.Replaces:
		c.w.fail("%s has %v, which replaces %d, and its key has %+v", where, o, o.Replaces, is)
	default:
		next.standing = is.standing
		next.terms = o
	}

	next.advance(at)

	return next
}

// checkVersion checks that the rules of the next height have the formats of its intents.
func (c *oracle) checkVersion(where string, orders []*order) {
	if slices.ContainsFunc(orders, func(o *order) bool { return o.Ends != 0 }) &&
		c.rulesAfter(uint64(len(c.settled))).Version < network.StandingVersion {
		c.w.fail("%s has a standing session before the network has adopted them", where)
	}

	if slices.ContainsFunc(orders, func(o *order) bool { return len(o.Shares) > 0 || o.Royalty != 0 }) &&
		c.rulesAfter(uint64(len(c.settled))).Version < network.SplitVersion {
		c.w.fail("%s has shares or a royalty before the network has adopted them", where)
	}
}

// countBudget notes the situations of a standing session that a settled height shows. next has the sessions after it.
func (c *oracle) countBudget(d *decision, next sessions) {
	b := c.w.wallets.budget
	if b == nil || c.sessions[b.key.public] == nil || c.sessions[b.key.public].terms == nil {
		return
	}

	was := c.sessions[b.key.public]
	is := next[b.key.public]
	has := func(match func(*order) bool) bool { return slices.ContainsFunc(d.orders, match) }
	isPayment := func(o *order) bool { return o.SigningKey() == b.key.public }
	wasVoid := func(x *confirmation) bool {
		return x.slice.Generation < d.Generation &&
			has(func(o *order) bool { return isPayment(o) && slices.Contains(x.orders, o) })
	}

	isReplaced := has(func(o *order) bool { return o.Replaces != 0 })
	isStanding := is != nil && is.terms != nil
	atCut := c.sessionsAt(d.Cut.Number, d.Time)[b.key.public]

	for what, is := range map[string]bool{
		RenewedPayment:    isStanding && is.start == was.start && is.period > was.period && is.spent > was.left,
		Replacement:       isReplaced,
		ReplacedWhilePaid: isReplaced && has(isPayment),
		LoweredBelowSpent: isStanding && is.spent > is.terms.MaxVolume,
		VoidBudgetPayment: slices.ContainsFunc(c.confirmations, wasVoid),
		DelegatedOver:     atCut == nil || atCut.terms == nil,
		AdoptedBudget:     !c.w.scenario.Standing,
	} {
		if is {
			c.w.reach(what)
		}
	}
}
