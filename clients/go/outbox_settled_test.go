package client

import "testing"

func TestOnlyAReferencesOwnIntentIsMarkedAsSettled(t *testing.T) {
	p := newPayer(t)
	first := p.pay("first").Signed
	p.pay("second")

	for _, reference := range []string{"second", "unknown", "first", "first"} {
		want := reference == "first"
		err := p.box.MarkSettled(reference, first)
		p.restart()

		if _, got, _ := p.box.Lookup(reference, nil); got != want || (err == nil) != want {
			t.Errorf("%s: got settled %t and %v, want settled %t", reference, got, err, want)
		}
	}

	if got := p.pay("first"); got.State != Settled || got.Signed.Sig != first.Sig {
		t.Errorf("a repetition: got %+v, want the first intent as settled", got)
	}

	if got := p.pay("third"); got.Err != nil || got.Signed.Nonce == first.Nonce {
		t.Errorf("the next payment: got %+v, want a nonce of its own", got)
	}
}
