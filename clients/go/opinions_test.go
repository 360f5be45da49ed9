package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/duplicates"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestAMarkOnARefusalStopsNoPayment(t *testing.T) {
	for name, says := range map[string]Result{
		"a warning that was not asked for": {Code: intent.Equivocation, Field: duplicates.Field},
		"foreign and refused":              {Code: intent.NoEntry, Foreign: true},
		"foreign and dropped":              {State: Dropped, Foreign: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			l := liar{says: says}

			if l.inFrontOf(p, "b", "c", "d"); !p.payAndWait("order 7") {
				t.Errorf("%s: got the nonces %v, want a settled payment", name, p.nonces)
			}
		})
	}
}

func TestALostAnswerOfTheSecondNodeIsUncertain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		l := liar{httpStatus: http.StatusForbidden}
		l.inFrontOf(p, "second")

		p.lose = true
		if got := p.pay("prize").Err; !errors.Is(got, ErrUncertain) {
			t.Errorf("got %v, want %v", got, ErrUncertain)
		}
	})
}

func TestASecondNodeEndsAWaitOnlyWithAReceipt(t *testing.T) {
	for _, hasReceipt := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			sent := p.pay("prize")
			p.set(sent.Signed, Settled)

			c, _ := New("own", "spare")
			c = c.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
				s := p.status(*sent.ID)
				if r.URL.Host == "own" {
					s.State = Pending
				} else if !hasReceipt {
					s.Accepted = nil
				}

				if path.Base(r.URL.Path) == s.ID.String() {
					json.NewEncoder(w).Encode(s)
				} else {
					p.serve(w, r)
				}
			}))

			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()

			if s, err := c.Await(ctx, *sent.ID, Settled); (err == nil) != hasReceipt {
				t.Errorf("got %s, %v, want settled: %t", s.State, err, hasReceipt)
			}
		})
	}
}

// offerNonces gives a payer several nodes, of which the one named "odd" has its own view of the nonces.
func (p *payer) offerNonces(view Nonce, nodes ...string) {
	p.box.Close()

	c, _ := New(nodes[0], nodes[1:]...)
	p.box, _ = c.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Host == "odd" && r.URL.Path == "/api/user/nonce" {
			json.NewEncoder(w).Encode(view)
		} else {
			p.serve(w, r)
		}
	})).OpenOutboxWith(p.dir, OutboxOptions{Exempt: true})
}

func TestEachNonceOfAListNeedsASecondNode(t *testing.T) {
	for name, view := range map[string]Nonce{
		"the end of the window": {Floor: ledger.NonceWindow - 1, Next: ledger.NonceWindow},
		"one free nonce":        {Next: 1, Taken: "0" + strings.Repeat("1", ledger.NonceWindow)},
	} {
		for _, nodes := range [][]string{{"odd", "b", "c", "d"}, {"a", "odd", "c", "d"}} {
			synctest.Test(t, func(t *testing.T) {
				p := newPayer(t)
				p.offerNonces(view, nodes...)
				p.box.SubmitAll(t.Context(), p.net, []Wish{p.wish("a", "1"), p.wish("b", "1")})

				if p.nonces[1] != Pending || p.nonces[2] != Pending {
					t.Errorf("%s, %v: got the nonces %v, want 1 and 2", name, nodes, p.nonces)
				}
			})
		}
	}
}

func TestANonceThatOnlyTheSecondNodeShowsInUseIsSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		p.offerNonces(Nonce{Next: 1, Taken: "01"}, "a", "odd")
		p.box.SubmitAll(t.Context(), p.net, []Wish{p.wish("a", "1"), p.wish("b", "1")})

		if p.nonces[1] != Pending || p.nonces[3] != Pending {
			t.Errorf("got the nonces %v, want 1 and 3", p.nonces)
		}
	})
}

func TestOfTwoFloorsTheHigherCountsOnlyWithAReceipt(t *testing.T) {
	const floor = 5000

	for state, want := range map[State]uint64{Settled: floor + 1, Pending: 1} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			p.set(p.signedElsewhere(func(i *intent.Intent) { i.Nonce = floor }), state)
			p.offerNonces(Nonce{Floor: floor, Next: floor + 1}, "odd", "behind")

			if got := p.pay("order 7").Signed.Nonce; got != want {
				t.Errorf("%s: got the nonce %d, want %d", state, got, want)
			}
		})
	}
}

// receive returns the id of a settled payment of 2 to the payer.
func (p *payer) receive() intent.ID {
	order := p.signedElsewhere(func(i *intent.Intent) {
		i.To = new(i.From)
		i.Nonce = 99
		asSessionKey(i)
	})
	p.set(order, Settled)

	return idOf(p.net, &order.Intent)
}

func TestOneNodeDoesNotKeepAnExpiredRefundPending(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		order := p.receive()
		l := liar{says: Result{State: Pending}, shows: Pending}
		l.inFrontOf(p, "b", "c", "d")
		first := p.box.Refund(t.Context(), p.file, p.key, order, 0)

		pause(t.Context(), time.Hour)
		p.set(first.Signed, Dropped)
		delete(p.nonces, 1)
		l.listAt("liar", first)

		if got := p.box.Refund(t.Context(), p.file, p.key, order, 0); p.nonces[1] != Pending {
			t.Errorf("got %+v, want a new signature under its nonce", got)
		}
	})
}

// listAt makes the history of one node consist of a payment, with its memo.
func (l *liar) listAt(node string, s Sent) {
	l.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Host == node && path.Base(r.URL.Path) == "history" {
			json.NewEncoder(w).Encode(History{History: []Happening{{ID: s.ID, Memo: s.Signed.Memo}}})
		} else {
			l.serve(w, r)
		}
	})
}
