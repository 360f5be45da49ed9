package client

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// renewAs submits a changed payment with a reference and [Wish.RenewUnpaid].
func (p *payer) renewAs(change func(*intent.Intent)) Sent {
	w := p.wish("job", "1")
	i, _ := w.Draft(1)
	change(i)

	w.Wallet = i.From
	w.RenewUnpaid = true
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		i.Nonce = nonce
		return i, nil
	}

	return p.box.SubmitAll(p.t.Context(), p.net, []Wish{w})[0]
}

func TestAnAskIsNotRenewedUnderAnotherNonce(t *testing.T) {
	p := newPayer(t)
	p.set(p.renewAs(asAsk).Signed, Dropped)
	p.set(p.signedElsewhere(func(*intent.Intent) {}), Settled)

	if got := p.renewAs(asAsk); !got.Lost || got.Signed.Nonce != 1 {
		t.Errorf("got %+v, want the first ask as lost", got)
	}
}

func TestASessionKeysPaymentIsNotSignedAgainOnceItsNonceMayBeForgotten(t *testing.T) {
	const day = 24 * time.Hour

	for _, says := range []Result{{Code: intent.Expired}, {State: Dropped}} {
		for age, isRenewed := range map[time.Duration]bool{29 * day: true, 30*day - time.Minute: false, 100 * day: false} {
			synctest.Test(t, func(t *testing.T) {
				p := newPayer(t)
				l := liar{says: says}
				l.inFrontOf(p)
				p.renewAs(asSessionKey)
				pause(t.Context(), age)

				p.now = time.Now()

				got := p.renewAs(asSessionKey)
				if got.Renewed != isRenewed || (!isRenewed && !errors.Is(got.Err, ErrUncertain)) {
					t.Errorf("%+v after %s: got renewed %t and %v, want %t", says, age, got.Renewed, got.Err, isRenewed)
				}

				p.restart()
				p.box.Forget("job")

				if got := p.renewAs(asSessionKey); got.State != Pending || got.Resumed {
					t.Errorf("%+v after %s and Forget: got %+v, want a new payment", says, age, got)
				}
			})
		}
	}
}

func TestNoOtherKeyTakesOverAPaymentWhoseNonceMayBeForgotten(t *testing.T) {
	for age, want := range map[time.Duration]error{time.Hour: nil, 100 * 24 * time.Hour: ErrUncertain} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			p.set(p.payWithKey(1).Signed, Dropped)
			pause(t.Context(), age)
			clear(p.nonces)

			p.now = time.Now()

			if got := p.payWithKey(2); !errors.Is(got.Err, want) || (len(p.known) == 2) != (want == nil) {
				t.Errorf("after %s: got %v and %d signatures, want %v", age, got.Err, len(p.known), want)
			}
		})
	}
}

func TestARenewalWithoutAnAnswerIsUncertain(t *testing.T) {
	for _, rival := range []State{Pending, Accepted} {
		for _, isLost := range []bool{true, false} {
			synctest.Test(t, func(t *testing.T) {
				p := newPayer(t)
				p.set(p.pay("job").Signed, Dropped)
				pause(t.Context(), time.Hour)

				p.now = time.Now()
				p.set(p.signedElsewhere(func(i *intent.Intent) { i.Amount++ }), rival)

				w := p.wish("job", "1")
				w.RenewUnpaid = true
				w.Sign = func(i *intent.Intent) (*intent.Signed, error) {
					p.lose = isLost
					return intent.Sign(p.key, p.net, *i)
				}

				got := p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]
				if errors.Is(got.Err, ErrUncertain) != isLost || (got.Code == intent.Equivocation) == isLost {
					t.Errorf("beside one that is %s: got %v and %q, want it uncertain: %t", rival, got.Err, got.Code, isLost)
				}
			})
		}
	}
}

func TestADropCountsAsMuchAsADenialBesideAnExpiry(t *testing.T) {
	for shown, want := range map[State]int{"": 2, Dropped: 2, Pending: 1} {
		p := newPayer(t)
		l := liar{says: Result{Code: intent.Expired}, shows: shown}
		l.inFrontOf(p)
		p.payWithKey(1)

		p.now = p.now.Add(time.Hour)
		p.payWithKey(1)

		if len(l.seen) != want {
			t.Errorf("shown as %q: got %d signatures, want %d", shown, len(l.seen), want)
		}

		for _, s := range l.seen {
			if s.Nonce != 1 {
				t.Errorf("shown as %q: got the nonce %d, want 1", shown, s.Nonce)
			}
		}
	}
}
