package client

import (
	"errors"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// A closingPort fails each dial after the first submission.
type closingPort struct {
	node     inMemory
	isClosed bool
}

func (p *closingPort) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.isClosed {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	}

	p.isClosed = r.Method == http.MethodPost

	return p.node.RoundTrip(r)
}

func TestAFailedDialAfterAnAnswerFreesNothing(t *testing.T) {
	for _, status := range []int{http.StatusTooManyRequests, http.StatusTemporaryRedirect} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			l := liar{httpStatus: status, forwards: true}
			l.inFrontOf(p)
			p.box.node.http.Transport = &closingPort{node: func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Retry-After", "1")
				w.Header().Set("Location", "/elsewhere")
				l.serve(w, r)
			}}
			p.pay("prize")

			if p.restart(); !p.payAndWait("prize") || len(p.nonces) != 1 {
				t.Errorf("HTTP %d: got the nonces %v, want one payment", status, p.nonces)
			}
		})
	}
}

func TestResumeCallsNothingSettledWithoutAReceipt(t *testing.T) {
	p := newPayer(t)
	sent := p.pay("order 7")
	l := liar{says: Result{ID: &intent.ID{1}, State: Settled}, shows: Settled}
	l.inFrontOf(p)

	for _, want := range []State{Pending, Settled} {
		if got, err := p.box.Resume(t.Context()); err != nil || got[0].State != want || *got[0].ID != *sent.ID {
			t.Errorf("got %+v, %v, want %s as %s", got, err, sent.ID, want)
		}

		p.set(sent.Signed, Settled)
		p.restart()
	}
}

func TestAnotherKeyCorrectsNothing(t *testing.T) {
	p := newPayer(t)
	l := liar{says: Result{State: Dropped}, forwards: true}
	l.inFrontOf(p)
	p.pay("order 7")

	w := p.wish("order 7", "2")
	w.Corrects = true
	w.Wallet = intent.Key{9}
	w.Draft = func(uint64) (*intent.Intent, error) { return &p.signedElsewhere(asSessionKey).Intent, nil }

	if got := p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]; !errors.Is(got.Err, ErrReferenceConflict) {
		t.Errorf("got %v after %d signatures, want a conflict", got.Err, len(l.seen))
	}
}

func asSessionKey(i *intent.Intent) {
	i.Signer = new(i.From)
	i.From = intent.Key{9}
}

func TestACorrectionNeedsNoNetwork(t *testing.T) {
	p := newPayer(t)
	p.set(p.pay("order 7").Signed, Settled)

	w := p.wish("order 7", "2")
	w.Corrects = true

	if got := p.box.SubmitAll(t.Context(), nil, []Wish{w})[0]; !errors.Is(got.Err, ErrReferenceConflict) {
		t.Errorf("got %+v, want a conflict", got)
	}
}

func TestAWishStaysBoundThroughALongWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		l := liar{says: Result{State: Pending}, shows: Pending, forwards: true}
		l.inFrontOf(p)

		p.box.node.AwaitWith(t.Context(), *p.pay("prize").ID, Settled, func(s *IntentStatus) {
			if s.State == Pending {
				pause(t.Context(), time.Hour)

				p.now = time.Now()
				p.pay("another order")

				l.shows = Dropped
			}
		})

		if got := p.pay("prize").Signed.Nonce; got != 1 {
			t.Errorf("got the nonce %d, want 1", got)
		}
	})
}

func TestAWishStaysBoundIfAnotherHoldsItsNonce(t *testing.T) {
	p := newPayer(t)
	l := liar{says: Result{Code: intent.PoolFull}}
	l.inFrontOf(p)
	p.pay("prize")

	l.top = 0
	l.says = Result{State: Pending}
	l.shows = Dropped
	other := p.wish("another order", "2")
	other.Contested = true
	p.box.SubmitAll(t.Context(), p.net, []Wish{other})
	p.payAndWait("prize")

	if got := p.pay("prize").Signed.Nonce; got != 1 {
		t.Errorf("got the nonce %d, want 1", got)
	}
}

func TestAWaitEndsWhileAWishIsBeingSigned(t *testing.T) {
	p := newPayer(t)
	l := liar{says: Result{State: Pending}, shows: Dropped}
	l.inFrontOf(p)
	first := p.pay("prize")

	w := p.wish("another order", "2")
	w.Sign = func(i *intent.Intent) (*intent.Signed, error) {
		p.box.node.Await(t.Context(), *first.ID, Settled)
		return intent.Sign(p.key, p.net, *i)
	}
	p.box.SubmitAll(t.Context(), p.net, []Wish{w})
	l.inFrontOf(p)

	if got := p.pay("prize").Signed.Nonce; got != 1 {
		t.Errorf("got the nonce %d, want 1", got)
	}
}

// asAsk turns a payment into an ask for a unique item.
func asAsk(i *intent.Intent) {
	*i = intent.Intent{
		Network: i.Network, Kind: intent.Ask, From: i.From, Item: i.From.String() + "/cup", Mint: i.Mint, Amount: 1,
		Nonce: i.Nonce, Created: i.Created, Expires: i.Expires,
	}
}

func (p *payer) askWish() Wish {
	w := p.wish("cup", "1")
	payment := w.Draft
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		i, err := payment(nonce)
		asAsk(i)

		return i, err
	}

	return w
}

func TestNoAskRestsOnTheNonceOfARefusedCall(t *testing.T) {
	p := newPayer(t)
	p.refuse = intent.NoEntry
	p.pay("prize")
	p.refuse = ""

	p.box.SubmitAll(t.Context(), p.net, []Wish{p.askWish()})

	if got := p.pay("prize"); got.State != Pending {
		t.Errorf("got %+v, want a pending payment", got)
	}
}
