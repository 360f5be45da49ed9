package ledger

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func prompt(p *network.Params) { p.PromptSessions = 1 }

func TestAConfirmedSessionSignsInItsHeight(t *testing.T) {
	w, a, b, _ := windowWorld(t, prompt)
	key, g := keyOf("session", 0), w.grow()
	first := w.payBy(a, key, b, 30)
	g.takes(w.session(a, key, 50, "cancel", "pay"))
	g.takes(first)
	if g.union.AwaitsHeight() {
		t.Error("the union awaits the next height, want it to stay open")
	}

	over := w.payBy(a, key, b, 21)
	g.skips(intent.SessionVolume, over)
	if _, err := g.extend(w.opening(), g.forced(w.opening(), over)); !errors.Is(err, ErrBatch) {
		t.Fatalf("a slice beyond the volume: got %v, want ErrBatch", err)
	}

	revoke := w.revoke(a, key)
	w.must(g.union.Admitting(w.opening(), &revoke.Signed.Intent).Admit(&revoke.Signed.Intent, g.due, nil))
	if s := g.skips(intent.Deferred, revoke); !s.NextHeight {
		t.Errorf("the revoke: got %+v, want it to close the height", s)
	}
	g.skips(intent.UnknownSession, w.payBy(a, key, b, 1))
	if _, err := g.extend(w.opening(), g.forced(w.opening(), revoke)); !errors.Is(err, ErrBatch) {
		t.Fatalf("a slice with the revoke: got %v, want ErrBatch", err)
	}

	w.settle(g.execute())
	if list, err := w.state.Sessions(a); err != nil || len(list) != 1 || list[0].Used != 30 {
		t.Fatalf("the sessions: got %+v, %v, want one that has used 30", list, err)
	}
	if got, want := recompute(t, w.state.table), w.state.Digest(); got != want {
		t.Fatalf("the sum of the elements: got %s, want %s", got, want)
	}
	w.refuses(intent.NonceUsed, first)
}
