package ledger

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// The openings of this file serve only for Admit and AdmitCheap of one intent.

// SessionKeyOf returns the session key that has signed an intent, or that it revokes. ok is false if there is none.
func SessionKeyOf(i *intent.Intent) (key intent.Key, ok bool) {
	switch {
	case i.Kind == intent.Revoke:
		return *i.To, true
	case i.Signer != nil:
		return *i.Signer, true
	}

	return key, false
}

// Admitting returns the opening that admits an intent: o with the sessions of the intent's key that sign in the union.
// The union may be nil. One of another height or generation counts for nothing.
func (u *Union) Admitting(o *Opening, i *intent.Intent) *Opening {
	key, ok := SessionKeyOf(i)
	if !ok || u == nil || u.opening.Instance() != o.Instance() || !u.effects.prompt.has(i.From, key) {
		return o
	}

	return o.withSessions(u.effects.prompt)
}

// Anticipating returns the opening that admits an intent before the slice of its session is decided. pending has the
// intents that would open sessions for its key. A revoke needs none.
func (o *Opening) Anticipating(i *intent.Intent, pending []*intent.Intent) *Opening {
	key, ok := SessionKeyOf(i)
	if !ok || !o.isPrompt() || (len(pending) == 0 && i.Kind != intent.Revoke) {
		return o
	}

	at := keyPair{i.From, key}
	sessions := slices.Clone(o.under.prompt[at])

	for _, s := range pending {
		sessions = append(sessions, SessionOf(s))
	}

	return o.withSessions(promptSessions{at: sessions})
}

func (o *Opening) withSessions(sessions promptSessions) *Opening {
	return &Opening{StateReader: o.StateReader, plain: o.Plain(), under: effects{prompt: sessions}}
}
