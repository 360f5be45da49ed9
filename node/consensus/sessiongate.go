package consensus

import (
	"errors"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// With prompt_sessions, a key can spend before any state has its session, and its revoke must get through from then
// on. Other nodes may have decided the session's slice before this one. So the gate admits what they gossip as early as
// it safely can: a key's intents once the session is pooled, and a revoke in any case. Both wait in the places of their
// wallet, which has signed the session or the revoke. A wallet that submits can try again, and gets a stricter answer.

// AdmitCheap implements mempool.Gate.
func (g windowGate) AdmitCheap(i *intent.Intent) error {
	return g.admit(i, func(op *ledger.Opening) error { return op.AdmitCheap(i) })
}

// Admit implements mempool.Gate.
func (g windowGate) Admit(i *intent.Intent, now int64, asks ledger.AskLookup) error {
	return g.admit(i, func(op *ledger.Opening) error { return op.Admit(i, now, asks) })
}

// AdmitSubmitted refuses the intents of a key that has no settled or confirmed session, and the revoke of a key that
// has no pooled one either.
func (g windowGate) AdmitSubmitted(i *intent.Intent, _ int64) error {
	key, ok := g.promptKey(i)
	if !ok || (i.Kind == intent.Revoke && len(g.pool.PendingSessions(i.From, key)) > 0) {
		return nil
	}

	return g.confirmed(i).AdmitCheap(i)
}

// admit checks an intent with the confirmed sessions of its key and, if those do not suffice, with the pooled ones too.
func (g windowGate) admit(i *intent.Intent, check func(*ledger.Opening) error) error {
	key, ok := g.promptKey(i)
	if !ok {
		return check(g.Opening)
	}

	if err := check(g.confirmed(i)); !lacksSession(err) {
		return err
	}

	pending := g.pool.PendingSessions(i.From, key) // first, because a session is in a status before it leaves the pool

	return check(g.confirmed(i).Anticipating(i, pending))
}

// promptKey returns the session key that an intent depends on. ok is false if the gate's own opening decides.
func (g windowGate) promptKey(i *intent.Intent) (key intent.Key, ok bool) {
	key, ok = ledger.SessionKeyOf(i)
	return key, ok && g.File().Params.PromptSessions != 0
}

// confirmed returns the opening with the confirmed sessions of an intent's key. A caller can still hold this gate when
// its height is merged. The union is gone then, and the newer opening has its sessions.
func (g windowGate) confirmed(i *intent.Intent) *ledger.Opening {
	s := g.status.Status()
	if s.Opening != nil && s.Opening.SettledHeight() > g.SettledHeight() {
		return s.Union.Admitting(s.Opening, i)
	}

	return s.Union.Admitting(g.Opening, i)
}

// lacksSession reports whether another session of the key could end a refusal.
func lacksSession(err error) bool {
	refusal, ok := errors.AsType[*intent.Error](err)
	return ok && (refusal.Code == intent.UnknownSession || refusal.Code == intent.ActionNotAllowed)
}
