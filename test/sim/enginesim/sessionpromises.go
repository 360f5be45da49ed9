package enginesim

import (
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
)

// The situations of sessions that Result.Reached counts.
const (
	PromptPayment   = "payment in the height that opens its session"
	CalmPayment     = "first payment that a calm height had to confirm"
	PromptAfterVoid = "payment that settled after a void took its session"
	ReplacedSession = "replaced session"
	EarlyRevoke     = "admitted revoke of a key without a settled session"
	SliceWithRevoke = "slice of a leader that holds a revoke"
	LiarsSession    = "slice with a session and an intent that needs it"
)

func sessionSituations() []string {
	return []string{
		PromptPayment, CalmPayment, PromptAfterVoid, ReplacedSession, EarlyRevoke, SliceWithRevoke, LiarsSession,
		string(Play), string(PlayAndRevoke), string(RevokeAtOnce), string(PlayAndRenew),
	}
}

// isNext reports whether a height is the one after those that the vault has settled.
func (c *oracle) isNext(height uint64) bool { return height == uint64(len(c.settled))+1 }

// confirmedSessions checks the keys of a union that a node has confirmed, and lets its players go on.
func (c *oracle) confirmedSessions(p *process, u *ledger.Union) {
	if s := u.Newest(); c.isNext(s.Height) {
		var orders []*order
		for _, b := range u.Intents() {
			orders = append(orders, c.w.wallets.byID[b.ID])
		}

		c.sessionsAfter("the union with "+describe(s.Instance), orders, s.Cut.Number, s.Time)
	}

	for _, o := range c.ordersOf(u.AddedIDs()) {
		if goOn := o.onConfirmed; goOn != nil {
			o.onConfirmed = nil

			c.w.after(0, func() { goOn(p.node, u.Time()) })
		}
	}
}

// decidedSessions checks the keys of a decided header. In a calm run, the height must have lasted until it was due, and
// have the first payments of its sessions.
func (c *oracle) decidedSessions(d *decision) {
	if c.isNext(d.Height) {
		c.sessionsAfter(describe(d.Instance), d.orders, d.Cut.Number, d.Time)
	}

	if !c.w.scenario.Calm {
		return
	}

	if early := d.Time - c.w.time().Unix(); early > 0 {
		c.w.fail("%s is decided %d s before it is due, although nothing waits for the next", describe(d.Instance), early)
	}

	for _, o := range c.w.wallets.orders {
		switch {
		case o.confirmBy != d.Height:
		case slices.Contains(d.orders, o):
			c.w.reach(CalmPayment)
		default:
			c.w.fail("%s has a session, and lacks %v of its key, which came in time", describe(d.Instance), o)
		}
	}
}

// checkRefusal checks a node's answer to a revoke. A node that knows of a session which can sign must admit it.
func (c *oracle) checkRefusal(p *process, o *order, refusal *intent.Error) {
	if o.Kind != intent.Revoke || p.dead {
		return
	}

	if refusal == nil && o.settledIn == 0 && c.sessions[*o.To] == nil {
		c.w.reach(EarlyRevoke)
	}

	if refusal == nil || refusal.Code != intent.UnknownSession {
		return
	}

	c.w.reach(RefusedRevoke)

	if c.knowsSession(p, o.From, *o.To) && !c.isDelegated(*o.To) {
		c.w.fail("%v refuses %v, and knows of a session with which the key can spend", p.node, o)
	}
}

// knowsSession reports whether a node has a key's session in its state or, with prompt_sessions, in its union or pool.
func (c *oracle) knowsSession(p *process, wallet, key intent.Key) bool {
	s := p.status()
	settled, _ := s.State.Sessions(wallet) // a disk that fails shows none

	if slices.ContainsFunc(settled, func(x ledger.Session) bool { return x.Key == key }) {
		return true
	}

	return c.w.scenario.PromptSessions && slices.ContainsFunc(c.w.wallets.orders, func(o *order) bool {
		return o.opens(key) && (p.Pool.Known(o.id) || (s.Union != nil && s.Union.Has(o.id)))
	})
}

// proposableRevokes returns the revokes that a selection of the node would see now.
func (p *process) proposableRevokes() (list []*order) {
	for _, o := range p.w.wallets.orders {
		if o.Kind != intent.Revoke || o.settledIn != 0 {
			continue
		}

		if e, ok := p.Pool.Get(o.id); ok && len(e.Bundles) > 0 && e.Bundles[0].Received <= p.clock().UnixMilli() {
			list = append(list, o)
		}
	}

	return list
}

// checkRevokesHold checks that a leader's new slice takes only cancels from a key whose revoke the leader had pooled.
func (c *oracle) checkRevokesHold(p *process, m *agreement.Message) {
	if m.Kind != agreement.Propose || m.Instance.Slice == 0 || len(p.seen.revokes) == 0 || c.bodies[m.Digest] != nil {
		return
	}

	s := sure(ledger.ParseSlice(m.Body))
	if s.Leader != p.Self || s.View != m.View || p.restored.contains(m.Sig[:]) { // A logged proposal cannot change.
		return
	}

	defer p.disk.spare()()

	read := func(bundle ledger.CID) ([]ledger.BundleIntent, error) {
		return ledger.ReadBundle(p.blocks.held(bundle), c.w.net)
	}

	c.w.reach(SliceWithRevoke)

	for _, b := range sure(s.Intents(read, &p.File.Params)) {
		for _, revoke := range p.seen.revokes {
			holds := revoke.Created <= s.Time && s.Time < revoke.Expires && !revoke.hasRival
			if holds && b.Signed.SigningKey() == *revoke.To && b.Signed.Kind != intent.Cancel {
				c.w.fail("%v takes %v into %s, and has pooled %v of its key",
					p.node, c.w.wallets.byID[b.ID], describe(m.Instance), revoke)
			}
		}
	}
}

// checkSessionsReturn checks, when a node reports a void, that it still pools the sessions and their keys' intents that
// it had pooled, unless they have settled or expired.
func (c *oracle) checkSessionsReturn(p *process, e consensus.HeightEvent) {
	for _, x := range c.confirmations {
		if x.node != p.node || x.slice.Height != e.Height || x.slice.Generation != e.Generation {
			continue
		}

		for _, o := range x.orders {
			_, ofSession := o.sessionKey()
			if ofSession {
				c.w.reach(VoidSession)
			}

			if ofSession && !o.optional && o.settledIn == 0 && slices.Contains(p.seen.pooled, o) && !p.Pool.Known(o.id) {
				c.w.fail("%v reports the void of %v, which does not return to its pool", p.node, o)
			}
		}
	}
}
