package client

import (
	"errors"
	"fmt"
	"net/http"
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

func TestOneNodeGetsNoSecondSignatureForAForgottenNonce(t *testing.T) {
	bySession := func(i *intent.Intent) {
		i.Signer = new(i.From)
		i.From = intent.Key{9}
	}

	for _, c := range []struct {
		othersSay  intent.Code
		delay      time.Duration
		hasReceipt bool
		want       int
	}{
		{intent.Expired, 6 * time.Second, false, 2}, {intent.Expired, 6 * time.Second, true, 1},
		{intent.Pruned, 6 * time.Second, false, 1}, {intent.Expired, time.Hour, false, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			if first := p.renewAs(bySession); c.hasReceipt {
				p.set(first.Signed, Settled)
				p.box.node.Await(t.Context(), *first.ID, Settled)
			}

			pause(t.Context(), 100*24*time.Hour)
			clear(p.states)
			clear(p.nonces)

			p.now = time.Now()
			p.refuse = c.othersSay
			l := liar{says: Result{State: Dropped}, shows: Dropped}
			l.inFrontOf(p, "b")
			p.box.node.http.Transport = delayedOthers{RoundTripper: p.box.node.http.Transport, delay: c.delay, isUp: true}

			if got := p.renewAs(bySession); len(l.seen) != c.want || (c.want == 1 && !errors.Is(got.Err, ErrUncertain)) {
				t.Errorf("%+v: got %d signatures and %v, want %d", c, len(l.seen), got.Err, c.want)
			}
		})
	}
}

func TestANodeThatIsFarBehindGetsNoSecondSignatureForAForgottenNonce(t *testing.T) {
	const age = 100 * 24 * time.Hour

	for lag, want := range map[time.Duration]error{time.Hour: nil, age: ErrUncertain} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			p.set(p.renewAs(asSessionKey).Signed, Dropped)
			pause(t.Context(), age)
			clear(p.nonces)

			p.now = time.Now()
			p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/api/status" {
					fmt.Fprintf(w, `{"chain": {"time": %d}}`, p.now.Add(-lag).Unix())
				} else {
					p.serve(w, r)
				}
			})

			if got := p.renewAs(asSessionKey); !errors.Is(got.Err, want) || got.Renewed != (want == nil) {
				t.Errorf("%s behind: got %v and renewed %t, want %v", lag, got.Err, got.Renewed, want)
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
