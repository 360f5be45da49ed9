package client

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
)

// signedBySession returns a payment with the nonce 1 that another key has signed for the payer's wallet.
func (p *payer) signedBySession() *intent.Signed {
	i, _ := p.wish("", "2").Draft(1)
	i.Signer = new(intent.Key(otherKey()[32:]))
	s, _ := intent.Sign(otherKey(), p.net, *i)

	return s
}

func otherKey() ed25519.PrivateKey { return ed25519.NewKeyFromSeed(append(make([]byte, 31), 1)) }

// showing returns a client whose first node has one status for each intent, and whose others know none.
func (p *payer) showing(s *IntentStatus, others ...string) *Client {
	c, _ := New("first", others...)

	return c.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case path.Dir(r.URL.Path) != "/api/intents":
			p.serve(w, r)
		case r.URL.Host == "first":
			json.NewEncoder(w).Encode(s)
		default:
			w.WriteHeader(http.StatusNotFound)
		}
	}))
}

func TestWhatShowsNoUserOfANonce(t *testing.T) {
	const year = 365 * 24 * 3600

	p := newPayer(t)
	own := p.pay("prize").Signed
	status := func(s *intent.Signed, state State) *IntentStatus {
		p.set(s, state)
		return p.status(idOf(p.net, &s.Intent))
	}

	ask := p.signedElsewhere(asAsk)
	forged := *ask
	forged.Sig = own.Sig
	swapped := status(p.signedElsewhere(func(i *intent.Intent) { i.Nonce = 7 }), Settled)
	swapped.Intent = status(ask, Pending).Intent
	bare := status(ask, Settled)
	bare.Accepted = nil
	later := p.signedElsewhere(func(i *intent.Intent) {
		asSessionKey(i)
		i.Created += year
		i.Expires += year
	})

	for name, c := range map[string]struct {
		of     *intent.Signed
		shown  *IntentStatus
		others []string
	}{
		"no receipt":                    {own, bare, nil},
		"the receipt of another intent": {own, swapped, nil},
		"a false signature":             {own, status(&forged, Pending), nil},
		"a dropped ask":                 {own, status(ask, Dropped), nil},
		"an ask at one node of two":     {own, status(ask, Pending), []string{"second"}},
		"another key of the wallet":     {own, status(p.signedBySession(), Settled), nil},
		"a later life of a session key": {p.signedElsewhere(asSessionKey), status(later, Settled), nil},
	} {
		prover := p.showing(c.shown, c.others...).newProver(p.file)
		if u := prover.userOf(t.Context(), c.shown.ID.String(), &c.of.Intent); u != nil {
			t.Errorf("%s: got a %s user, want none", name, u.State)
		}
	}
}

func TestAnAcceptedWishIsNeitherPaidNorLost(t *testing.T) {
	for _, says := range []Result{{State: Settled}, {Code: intent.NonceUsed}} {
		p := newPayer(t)
		p.refuse = intent.PoolFull
		p.set(p.pay("prize").Signed, Accepted)
		p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				json.NewEncoder(w).Encode(map[string][]Result{"results": {says}})
			} else {
				p.serve(w, r)
			}
		})

		if got := p.pay("prize"); got.State != Accepted || got.Signed.Nonce != 1 {
			t.Errorf("%+v: got %+v, want it accepted under the nonce 1", says, got)
		}
	}
}

func TestAnAskOfTheSameOutboxFreesNoWish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		p.refuse = intent.PoolFull
		p.pay("prize")
		p.refuse = ""

		ask := p.askWish()
		ask.Contested = true
		p.box.SubmitAll(t.Context(), p.net, []Wish{ask})

		if got := p.pay("prize").Signed.Nonce; got != 1 {
			t.Errorf("got the nonce %d, want 1", got)
		}
	})
}

func TestAFullRecordKnowsTheAttemptsThatItHasLost(t *testing.T) {
	p := newPayer(t)
	p.set(p.signedElsewhere(func(i *intent.Intent) { i.Expires-- }), Settled)

	r := &record{attempts: []*intent.Signed{p.signedElsewhere(func(*intent.Intent) {})}}
	for len(r.attempts) < intent.MaxListLen {
		r.attempts = append(r.attempts, r.last())
	}

	prover := p.box.node.newProver(p.file)
	if _, got := r.findUser(t.Context(), prover, ""); got != outboxstate.OwnReceipt || r.isLost(t.Context(), prover) {
		t.Errorf("got the proof %q or a lost wish, want %q", got, outboxstate.OwnReceipt)
	}
}

func TestWhatEndsAnAskForTokens(t *testing.T) {
	after := func(i *intent.Intent) {
		i.Created = i.Expires
		i.Expires += 60
	}
	cancel := func(i *intent.Intent) {
		after(i)
		*i = intent.Intent{
			Network: i.Network, Kind: intent.Cancel, From: i.From, Nonce: 1, Created: i.Created, Expires: i.Expires,
		}
	}

	for name, c := range map[string]struct {
		user        func(*intent.Intent)
		state       State
		ended, sold bool
	}{
		"its own receipt":          {asAsk, Settled, true, true},
		"a payment after its end":  {after, Pending, true, false},
		"a payment before its end": {func(*intent.Intent) {}, Pending, false, false},
		"a pending cancel":         {cancel, Pending, false, false},
		"an unknown intent":        {after, Dropped, false, false},
	} {
		p := newPayer(t)
		ask := &p.signedElsewhere(asAsk).Intent
		user := p.signedElsewhere(c.user)
		p.set(user, c.state)

		s := p.status(idOf(p.net, &user.Intent))
		s.Pending = &Reason{Stalled: true}
		o := &Owner{Node: p.showing(s), File: p.file, Sign: func(i *intent.Intent) (*intent.Signed, error) {
			t.Errorf("%s: got a cancel, want none for a nonce that is in use", name)
			return intent.Sign(p.key, p.net, *i)
		}}

		if sold, err := o.proveEnded(t.Context(), ask, ask); sold != c.sold || (err == nil) != c.ended {
			t.Errorf("%s: got %t, %v, want sold: %t, ended: %t", name, sold, err, c.sold, c.ended)
		}
	}
}

func TestOnlyACertificateEndsABid(t *testing.T) {
	for state, want := range map[State]error{Pending: ErrUnproven, Settled: nil} {
		p := newPayer(t)
		buy := p.signedElsewhere(func(*intent.Intent) {})
		p.set(buy, state)
		p.nonces[1] = Settled

		b := &Bid{Bidder: buy.From, Signer: buy.From, Nonce: 1, Buys: []*intent.Signed{buy}}

		bought, err := p.box.node.Trader(p.file, p.dir, p.key).endBid(t.Context(), b)
		if !errors.Is(err, want) || bought != (want == nil) {
			t.Errorf("%s: got %t, %v, want it bought unless %v", state, bought, err, ErrUnproven)
		}
	}
}

// refundElsewhere settles a changed refund of a whole payment, which the outbox does not know.
func (p *payer) refundElsewhere(order intent.ID, change func(*intent.Intent)) Sent {
	s := p.signedElsewhere(func(i *intent.Intent) {
		i.To = &intent.Key{9}
		i.Memo = RefundMemo(order)
		change(i)
	})
	p.set(s, Settled)

	listed := *s
	listed.Memo = RefundMemo(order)

	return Sent{Result: Result{ID: new(idOf(p.net, &s.Intent))}, Signed: &listed}
}

func TestWhatCountsAsAnEarlierRefund(t *testing.T) {
	ofStranger := func(i *intent.Intent) {
		i.Signer = new(i.From)
		i.From = intent.Key{8}
	}

	for name, c := range map[string]struct {
		node   string
		change func(*intent.Intent)
		want   State
	}{
		"one that the second node lists": {"b", func(*intent.Intent) {}, Settled},
		"one without a receipt":          {"liar", func(*intent.Intent) {}, Pending},
		"another payer":                  {"b", ofStranger, Pending},
		"another payee":                  {"b", func(i *intent.Intent) { i.To = &intent.Key{8} }, Pending},
		"another memo":                   {"b", func(i *intent.Intent) { i.Memo = "wages" }, Pending},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			order := p.receive()
			earlier := p.refundElsewhere(order, c.change)
			l := liar{says: Result{State: Pending}, shows: Settled}
			l.inFrontOf(p, "b", "c", "d")
			l.seen[*earlier.ID] = earlier.Signed
			l.listAt(c.node, earlier)

			if got := p.box.Refund(t.Context(), p.file, p.key, order, 0); got.State != c.want {
				t.Errorf("%s: got %+v, want a %s refund", name, got, c.want)
			}
		})
	}
}

func TestARefundLooksAgainOnceItHasItsNonce(t *testing.T) {
	p := newPayer(t)
	order := p.receive()

	hasNonce := false
	p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
		hasNonce = hasNonce || path.Base(r.URL.Path) == "nonce"
		if hasNonce && path.Base(r.URL.Path) == "history" {
			w.WriteHeader(http.StatusInternalServerError)
		} else {
			p.serve(w, r)
		}
	})

	if got := p.box.Refund(t.Context(), p.file, p.key, order, 0); got.Err == nil {
		t.Errorf("got %+v, want no refund without the history", got)
	}
}

func TestARefusedRefundHoldsUpThoseOfOtherKeys(t *testing.T) {
	for later, amount := range map[time.Duration]uint64{0: 1, time.Hour: 0} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			order := p.receive()
			p.refuse = intent.PoolFull
			p.box.RefundPart(t.Context(), p.file, p.key, order, amount, "a")
			pause(t.Context(), later)

			if got := p.box.RefundPart(t.Context(), p.file, otherKey(), order, amount, "b"); !errors.Is(got.Err, ErrRefund) {
				t.Errorf("after %s: got %+v, want %v", later, got, ErrRefund)
			}
		})
	}
}
