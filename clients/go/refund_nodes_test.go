package client

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func TestARefundHoldsNoLockWhileItReadsHistories(t *testing.T) {
	p := newPayer(t)
	order := p.receive()
	readings := 0

	p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/history") {
			readings++

			if !p.box.mu.TryLock() {
				t.Errorf("reading %d: got the outbox locked, want other payments to go on", readings)
				return
			}

			p.box.mu.Unlock()
		}

		p.serve(w, r)
	})

	if got := p.box.Refund(t.Context(), p.file, p.key, order, 0); got.State != Pending || readings != 2 {
		t.Errorf("got %+v after %d readings, want it pending after 2", got, readings)
	}
}

func TestCallsWithLimitsGoOnBesideAFrozenNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		order := p.receive()
		new(liar).inFrontOf(p, "frozen")
		p.box.node.http.Transport = delayedOthers{RoundTripper: inMemory(p.serve), delay: time.Hour}

		within := func(limit time.Duration, call func(context.Context) Sent) {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()

			if got := call(ctx); got.Err != nil || got.State != Pending {
				t.Errorf("within %s: got %q and %v, want it pending", limit, got.State, got.Err)
			}

			pause(t.Context(), time.Minute) // The client forgets that the node was silent.
		}

		for _, reference := range []string{"a", "b", "c"} {
			within(8*time.Second, func(ctx context.Context) Sent {
				return p.box.SubmitAll(ctx, p.net, []Wish{p.wish(reference, "1")})[0]
			})
		}

		within(31*time.Second, func(ctx context.Context) Sent { return p.box.Refund(ctx, p.file, p.key, order, 0) })
	})
}

func TestARefundHoldsNoLockWhileItAsksAboutAnUnlistedOne(t *testing.T) {
	for name, want := range map[string]error{"open": ErrRefund, "lost": nil, "expired": nil} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			order := p.receive()
			p.lose = true
			p.box.RefundPart(t.Context(), p.file, p.key, order, 0, "a")

			switch name {
			case "lost":
				p.set(p.signedElsewhere(func(i *intent.Intent) { i.Nonce = 1 }), Settled)
			case "expired":
				pause(t.Context(), time.Hour)
			}

			nonceRequests := 0
			p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
				if p.box.mu.TryLock() {
					p.box.mu.Unlock()
				} else {
					t.Errorf("%s: got the outbox locked during %s, want other payments to go on", name, r.URL.Path)
				}

				if strings.HasSuffix(r.URL.Path, "/nonce") {
					nonceRequests++
				}

				p.serve(w, r)
			})

			if got := p.box.RefundPart(t.Context(), p.file, p.key, order, 0, "b"); !errors.Is(got.Err, want) {
				t.Errorf("%s: got %v, want %v", name, got.Err, want)
			}

			// The new refund takes the nonce of an expired one, so no frozen spare delays it by a search.
			if name == "expired" && nonceRequests != 1 {
				t.Errorf("got %d requests for nonces, want 1", nonceRequests)
			}
		})
	}
}

func TestAnExpiredRefundCountsIfAPaymentTakesItsNonceMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		order := p.receive()
		p.lose = true
		p.box.RefundPart(t.Context(), p.file, p.key, order, 0, "a")
		pause(t.Context(), time.Hour)

		payment, _ := p.box.node.refundable(t.Context(), p.file, order)
		r := refund{file: p.file, payment: payment, wallet: *payment.Intent.To, memo: RefundPartMemo(order, "b"), amount: 1}
		draft := p.lost[0].Intent
		draft.Nonce++

		if got := p.box.checkRefunds(r, nil, nil, &draft); got == nil || !errors.Is(got.Err, ErrRefund) {
			t.Errorf("got %+v, want %v", got, ErrRefund)
		}
	})
}

// refundOfAll returns the whole refund of a payment by its payee.
func refundOfAll(f *network.File, p *Payment) refund {
	return refund{file: f, payment: p, wallet: *p.Intent.To, memo: RefundMemo(p.ID), amount: p.Intent.Amount}
}
