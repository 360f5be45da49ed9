package ledger

import "testing"

func TestClosingTheGapBelowAFullNonceWindowAwaitsTheHeight(t *testing.T) {
	w, a, b, _ := windowWorld(t)
	first, second := w.pay(a, b, 1), w.pay(a, b, 1)
	var last BatchIntent
	for range NonceWindow - 2 {
		last = w.pay(a, b, 1)
	}
	w.run(last)

	g := w.grow()
	g.takes(second)
	if g.union.AwaitsHeight() {
		t.Fatal("the floor stays where it is: got a union that awaits the height, want one that does not")
	}
	g.takes(first)
	if !g.union.AwaitsHeight() {
		t.Fatal("the floor moves: got a union that does not await the height, want one that does")
	}
}

func TestARevocationAwaitsTheHeight(t *testing.T) {
	w, a, _, _ := windowWorld(t)
	key := keyOf("session", 0)
	w.run(w.session(a, key, 10, "pay"))
	g := w.grow()
	g.takes(w.revoke(a, key))
	if !g.union.AwaitsHeight() {
		t.Fatal("got a union that does not await the height, want one that frees the session's slot soon")
	}
}
