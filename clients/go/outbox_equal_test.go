package client

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// dropRent lets the reference "rent" expire under the first nonce.
func (p *payer) dropRent() {
	p.now = p.now.Add(-time.Hour)
	p.set(p.pay("rent").Signed, Dropped)
	p.now = time.Now()
}

// payRentElsewhere gives its nonce to an equal payment, and returns the id of that.
func (p *payer) payRentElsewhere(state State) intent.ID {
	i, _ := p.wish("", "1").Draft(1)
	s, _ := intent.Sign(p.key, p.net, *i)
	p.set(s, state)

	return idOf(p.net, i)
}

func (p *payer) wantEqualNamed(when string, want intent.ID) {
	p.t.Helper()

	got := p.pay("rent")
	isNamed := got.EqualPayment != nil && *got.EqualPayment == want && strings.Contains(got.Remedy, want.String())

	if !isNamed || strings.Contains(got.Remedy, "RenewUnpaid") {
		p.t.Errorf("%s: got %v and %q, want a warning of %s", when, got.EqualPayment, got.Remedy, want)
	}
}

func TestAnEqualPaymentWithTheNonceIsNamed(t *testing.T) {
	p := newPayer(t)
	p.dropRent()

	for _, state := range []State{Pending, Accepted, Settled} {
		p.wantEqualNamed(string(state), p.payRentElsewhere(state))
	}

	equal := p.payRentElsewhere(Settled)
	delete(p.states, equal)
	p.restart()
	p.wantEqualNamed("after a pruning", equal)

	p.payRentElsewhere(Settled)
	os.WriteFile(filepath.Join(p.dir, nameOf("rent")+lostSuffix), nil, 0o600)
	p.wantEqualNamed("with the note of release 0.9.0", equal)

	w := p.wish("rent", "1")
	w.RenewUnpaid = true

	if got := p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]; got.State != Pending || got.EqualPayment != nil {
		t.Errorf("the renewal of a second debt: got %+v, want it pending", got)
	}
}

func TestOtherUsersOfTheNonceKeepTheAdviceToRenew(t *testing.T) {
	for name, use := range map[string]func(*payer){
		"another amount": func(p *payer) { p.set(p.signedElsewhere(func(i *intent.Intent) { i.Amount += 7 }), Settled) },
		"another reference": func(p *payer) {
			p.pay("rent") // The outbox learns of the drop, and gives the nonce up.
			clear(p.nonces)

			w := p.wish("garage", "1")
			w.Contested = true
			p.set(p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0].Signed, Settled)
			p.pay("garage")
		},
	} {
		p := newPayer(t)
		p.dropRent()
		use(p)

		if got := p.pay("rent"); !got.Lost || got.EqualPayment != nil || !strings.Contains(got.Remedy, "RenewUnpaid") {
			t.Errorf("%s: got %+v, want the advice to renew", name, got)
		}
	}
}
