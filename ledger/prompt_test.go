package ledger

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func prompt(p *network.Params) { p.PromptSessions = 1 }

// refusesSlice fails the test unless members refuse a slice that adds intents.
func (g *growth) refusesSlice(list ...BatchIntent) {
	g.t.Helper()

	if _, err := g.extend(g.opening(), g.forced(g.opening(), list...)); !errors.Is(err, ErrBatch) {
		g.t.Fatalf("a slice with a %s: got %v, want ErrBatch", list[0].Signed.Kind, err)
	}
}

func (g *growth) wantAwaited(want bool) {
	g.t.Helper()

	if got := g.union.AwaitsHeight(); got != want {
		g.t.Fatalf("the union awaits the next height: got %t, want %t", got, want)
	}
}

// sessionIn returns a session that may pay in the mint of an index.
func (w *world) sessionIn(mint int, from, key intent.Key) BatchIntent {
	return w.intent(intent.Intent{
		Kind: intent.Session, From: from, To: &key, Mint: &w.file.Mints[mint].Mint, MaxVolume: 10,
		Actions: []intent.Action{"pay"},
	})
}

func TestAConfirmedSessionSignsInItsHeight(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)
	first := w.payBy(a, key, b, 30)
	session := w.session(a, key, 50, "cancel", "pay")

	g := w.grow()
	g.leads([]BatchIntent{session, first}, session)
	g.takes(first)
	g.takes(w.intent(intent.Intent{Kind: intent.Cancel, From: a, Signer: &key}))
	g.wantAwaited(false)

	over := w.payBy(a, key, b, 21)
	g.skips(intent.SessionVolume, over)
	g.refusesSlice(over)

	w.settle(g.execute())

	if got := w.wantSessions(a, 1)[0].Used; got != 30 {
		t.Fatalf("the used volume: got %d, want 30", got)
	}

	if got := recompute(t, w.state.table); got != w.state.Digest() {
		t.Fatalf("the sum of the elements: got %s, want %s", got, w.state.Digest())
	}

	w.refuses(intent.NonceUsed, first)
}

func TestABatchHoldsAKeyToTheSessionThatItOpens(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)
	session := w.session(a, key, 50, "pay")
	brief := w.intent(intent.Intent{
		Kind: intent.Session, From: a, To: &key, Mint: session.Signed.Mint, MaxVolume: 50,
		Actions: []intent.Action{"pay"}, Expires: w.state.Time() + 1,
	})

	w.refuses(intent.SessionVolume, session, w.payBy(a, key, b, 30), w.payBy(a, key, b, 21))
	w.refuses(intent.ActionNotAllowed, w.session(a, key, 50, "buy"), w.payBy(a, key, b, 1))
	w.refuses(intent.ActionNotAllowed, w.sessionIn(1, a, key), w.payBy(a, key, b, 1))
	w.refuses(intent.ActionNotAllowed, session, w.intent(intent.Intent{Kind: intent.Cancel, From: a, Signer: &key}))
	w.refuses(intent.SessionExpired, w.payBy(a, key, b, 1), brief)
	w.refuses(intent.UnknownSession, w.session(b, key, 50, "pay"), w.payBy(a, key, b, 1))
	w.refuses(intent.SessionExists, session, w.session(a, key, 90, "pay"), w.payBy(a, key, b, 1))
	w.refuses(intent.UnknownSession, session, w.revoke(a, key))

	w.run(w.payBy(a, key, b, 50), session)
	w.wantBalance(b, 0, 50)
}

func TestARevokeStopsAKeyInTheHeightOfItsSession(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)

	g := w.grow()
	g.takes(w.session(a, key, 50, "pay"))

	revoke := w.revoke(a, key)
	if s := g.skips(intent.Deferred, revoke); !s.NextHeight {
		t.Errorf("the revoke: got %+v, want it to close the height", s)
	}

	late := w.payBy(a, key, b, 1)
	g.skips(intent.UnknownSession, late)
	g.refusesSlice(revoke)

	w.settle(g.execute())
	w.grow().leads([]BatchIntent{late, revoke}, revoke)
}

func TestAReplacedSessionSignsFromTheNextHeight(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)
	w.run(w.session(a, key, 10, "pay"), w.payBy(a, key, b, 10))

	g := w.grow()
	g.takes(w.session(a, key, 50, "pay"))
	g.wantAwaited(true)

	payment := w.payBy(a, key, b, 1)
	g.skips(intent.SessionVolume, payment)
	g.refusesSlice(payment)

	w.settle(g.execute())
	w.run(payment)
}

func TestFurtherSessionsOfAWalletCloseNoHeight(t *testing.T) {
	w, a, _, _ := windowWorld(t, prompt)
	w.run(w.session(a, keyOf("old", 0), 10, "pay"))

	g := w.grow()
	for k := range MaxSessions - 1 {
		g.takes(w.session(a, keyOf("session", k), 10, "pay"))
	}

	extra := w.session(a, keyOf("session", MaxSessions), 10, "pay")
	if s := g.skips(intent.TooManySessions, extra); s.NextHeight {
		t.Errorf("a session too many: got %+v, want it to close no height", s)
	}

	g.wantAwaited(false)

	if s := g.skips(intent.Deferred, w.session(a, keyOf("session", 0), 20, "pay")); !s.NextHeight {
		t.Errorf("a session in the place of a confirmed one: got %+v, want it to wait for the next height", s)
	}

	g.takes(w.revoke(a, keyOf("old", 0)), extra)
	g.skips(intent.TooManySessions, w.session(a, keyOf("session", MaxSessions+1), 10, "pay"))
	g.execute()
}

// After a void, a leader finds a session and the revoke of its key in the pool together.
func TestARevokeEndsASessionOfAnotherMintThatWasSignedBeforeIt(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)
	w.run(w.sessionIn(0, a, key))

	session := w.sessionIn(1, a, key)
	revoke := w.revoke(a, key)
	pool := []BatchIntent{session, revoke, w.payBy(a, key, b, 1)}

	if free := w.choose(pool, SelectParams{}); len(free.Intents) != 1 || free.Intents[0].ID != session.ID {
		t.Errorf("a free header: got the candidates %v, want the session alone", free.Taken)
	}

	g := w.grow()
	g.leads(pool, session)
	w.settle(g.execute())

	g = w.grow()
	g.leads(pool[1:], revoke)
	w.settle(g.execute())
	w.wantSessions(a, 0)
}

func TestARevokeWaitsForNoSessionThatNeedsItOrFollowsIt(t *testing.T) {
	w, a, _, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)
	w.run(w.sessionIn(0, a, key))

	w.grow().takes(w.sessionIn(0, a, key), w.revoke(a, key))
	w.grow().takes(w.revoke(a, key), w.sessionIn(1, a, key))
}

// Without the union's session, the key's window would be forgotten and the nonce free.
func TestAVoidCanFreeTheNonceOfAKeyWhoseSessionIsOnlyConfirmed(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)
	rival := w.intent(intent.Intent{
		Kind: intent.Pay, From: a, Signer: &key, To: &b, Mint: &w.file.Mints[0].Mint, Amount: 2, Nonce: 1,
	})

	w.run(w.session(a, key, 10, "pay"), w.payBy(a, key, b, 1))
	w.run(w.revoke(a, key))

	g := w.grow()
	g.takes(w.session(a, key, 10, "pay"))
	g.skips(intent.NonceUsed, rival)
}

func TestAUnionAdmitsOnlyInItsOwnHeight(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key := keyOf("session", 0)
	payment := &w.payBy(a, key, b, 1).Signed.Intent

	g := w.grow()
	g.takes(w.session(a, key, 10, "pay"))
	w.must(g.union.Admitting(w.opening(), payment).Admit(payment, g.due, nil))

	w.run(w.pay(a, b, 1))

	err := g.union.Admitting(w.opening(), payment).Admit(payment, g.due, nil)
	if e, _ := errors.AsType[*intent.Error](err); e == nil || e.Code != intent.UnknownSession {
		t.Errorf("after another batch has settled: got %v, want unknown_session", err)
	}
}
