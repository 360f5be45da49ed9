package enginesim

import (
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// A session is what an owner has permitted a key.
type session struct {
	owner   intent.Key
	left    uint64
	expires int64
	actions []intent.Action

	standing
}

// sessions are those of one state, by key. The simulator has one mint.
type sessions map[intent.Key]*session

// permits reports whether the session covers an intent at a time, in unix seconds. The nil session covers none.
func (s *session) permits(o *order, at int64) bool {
	return s != nil && s.owner == o.From && at < s.expires && o.spends() <= s.left && s.pays(o) &&
		slices.Contains(s.actions, intent.Action(o.Kind))
}

func sessionOf(o *order) *session {
	s := &session{owner: o.From, left: o.MaxVolume, expires: o.Expires, actions: o.Actions}
	if o.Ends != 0 {
		s.expires = o.Ends
		s.actions = append(slices.Clone(o.Actions), "cancel")
		s.standing = standing{terms: o, start: o.Created}
	}

	return s
}

// opensFirst reports whether an intent opens a session for a key that has none in the settled state.
func (c *oracle) opensFirst(o *order) bool {
	return o.Kind == intent.Session && c.sessions[*o.To] == nil
}

// opensKey reports whether one of some intents opens the first session of a key.
func (c *oracle) opensKey(orders []*order, key intent.Key) bool {
	return slices.ContainsFunc(orders, func(o *order) bool { return c.opensFirst(o) && *o.To == key })
}

// sessionsAfter returns the sessions after intents of the next height, at its cut and its time. It checks that a
// session permits what each key signs, and that no key is revoked together with its first session.
func (c *oracle) sessionsAfter(where string, orders []*order, cut uint64, at int64) sessions {
	before := c.sessionsAt(cut, at)
	isFirst := func(o *order) bool { return o.Kind == intent.Session && o.Replaces == 0 && before[*o.To] == nil }
	isPrompt := func(o *order) bool { return c.w.scenario.PromptSessions && isFirst(o) }

	next := c.sessionsAt(cut, at)

	for _, o := range orders {
		if isPrompt(o) {
			next[*o.To] = c.opened(where, o, nil, next[*o.To], at)
		}
	}

	for _, o := range orders {
		opensItsKey := func(s *order) bool { return isFirst(s) && s.opens(*o.To) }

		switch {
		case o.Kind == intent.Revoke && slices.ContainsFunc(orders, opensItsKey):
			c.w.fail("%s has %v, and the first session of its key", where, o)
		case o.Signer == nil:
		case next[*o.Signer].permits(o, at):
			next[*o.Signer].left -= o.spends()
			next[*o.Signer].spent += o.spends()
		default:
			c.w.fail("%s has %v, which no live session permits", where, o)
		}
	}

	for _, o := range orders {
		if o.Kind == intent.Revoke {
			delete(next, *o.To)
		}
	}

	for _, o := range orders {
		if o.Kind == intent.Session && !isPrompt(o) {
			next[*o.To] = c.opened(where, o, before[*o.To], next[*o.To], at)
		}
	}

	c.checkVersion(where, orders)
	maps.DeleteFunc(next, func(_ intent.Key, s *session) bool { return s.expires <= at })

	return next
}

// countSessions notes the situations of sessions that a height shows, before it changes them.
func (c *oracle) countSessions(d *decision) {
	for _, o := range d.orders {
		key, _ := o.sessionKey()

		if o.Signer != nil && c.opensKey(d.orders, key) {
			c.w.reach(PromptPayment)
		}

		if o.Kind == intent.Session && !c.opensFirst(o) {
			c.w.reach(ReplacedSession)
		}

		if o.Signer != nil && c.wasVoidWithItsSession(o, d) {
			c.w.reach(PromptAfterVoid)
		}
	}
}

// sessionKey returns the key that has signed an intent, that it revokes, or whose session it opens.
func (o *order) sessionKey() (key intent.Key, ok bool) {
	switch {
	case o.Kind == intent.Session || o.Kind == intent.Revoke:
		return *o.To, true
	case o.Signer != nil:
		return *o.Signer, true
	}

	return key, false
}

// opens reports whether an intent opens a session for a key.
func (o *order) opens(key intent.Key) bool { return o.Kind == intent.Session && *o.To == key }

// wasVoidWithItsSession reports whether a key's intent and its session were confirmed in a generation before the one in
// which the intent settles.
func (c *oracle) wasVoidWithItsSession(o *order, d *decision) bool {
	var void []*order

	for _, x := range c.confirmations {
		if x.slice.Generation < d.Generation && c.isVoid(x.slice.Height, x.slice.Generation) {
			void = append(void, x.orders...)
		}
	}

	return slices.Contains(void, o) && slices.ContainsFunc(void, func(s *order) bool { return s.opens(*o.Signer) })
}
