package client

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
)

// amendFee gives the payer a file in which the network has set a rate at a time, with the shortest notice.
func (p *payer) amendFee(bps uint64, at int64) {
	a := network.Adoption{Height: uint64(len(p.file.Amendments) + 1), Time: at, Amendment: network.Amendment{FeeBps: &bps}}
	if bps > p.file.FeeBps {
		a.Notice = int64(p.file.WithdrawDelay) + p.file.MaxAge.Default + 60
	}

	f, err := p.file.Amended(a)
	if err != nil {
		p.t.Fatal(err)
	}

	p.file = f
	p.net = f.Intents()
}

// endOldRate makes the node refuse the payer's rate, and returns the function that updates the payer's file.
func (p *payer) endOldRate() (update func()) {
	old := p.file
	p.amendFee(old.FeeBps+20, old.Time)
	raised := p.file

	p.rules = p.net
	p.file = old
	p.net = old.Intents()

	return func() {
		p.file = raised
		p.net = raised.Intents()
	}
}

func TestAReferenceIsPaidOnceAcrossANewFee(t *testing.T) {
	refusedAs := func(code intent.Code) func(*payer) Sent {
		return func(p *payer) Sent {
			p.refuse = code
			defer func() { p.refuse = "" }()

			return p.pay("job")
		}
	}
	endedAs := func(state State) func(*payer) Sent {
		return func(p *payer) Sent {
			sent := p.pay("job")
			p.set(sent.Signed, state)

			return sent
		}
	}
	unanswered := func(p *payer) Sent {
		p.lose = true
		return p.pay("job")
	}

	for name, c := range map[string]struct {
		first func(*payer) Sent
		// isKept reports whether the first signature stands even after its rate has ended.
		isKept bool
	}{
		"uncertain": {first: unanswered},
		"refused":   {first: refusedAs(intent.PoolFull)},
		"barred":    {first: refusedAs(intent.SessionExpired)},
		"stalled":   {first: func(p *payer) Sent { unanswered(p); return refusedAs(intent.PoolFull)(p) }},
		"taken":     {first: endedAs(Pending), isKept: true},
		"settled":   {first: endedAs(Settled), isKept: true},
		"paid":      {first: func(p *payer) Sent { endedAs(Settled)(p); return p.pay("job") }, isKept: true},
	} {
		for _, hasEnded := range []bool{false, true} {
			p := newPayer(t)
			first := c.first(p)

			p.endOldRate()()

			if !hasEnded {
				p.rules = nil
			}

			p.restart()

			got := p.pay("job")
			wantKept := c.isKept || !hasEnded

			if got.Err != nil || !isLive(got.Result) || got.Signed.Nonce != 1 || len(p.known) != 1 ||
				(got.Signed.Fee == first.Signed.Fee) != wantKept {
				t.Errorf("%s, with the rate ended: %t: got %+v, want one payment under the nonce 1, with the first fee: %t",
					name, hasEnded, got, wantKept)
			}
		}
	}
}

func TestOnlyANewFileChangesAFee(t *testing.T) {
	p := newPayer(t)
	update := p.endOldRate()
	first := p.pay("job")

	p.now = p.now.Add(time.Second)

	if got := p.pay("job"); got.Code != intent.FeeRaised || got.Renewed || got.Signed.Sig != first.Signed.Sig {
		t.Errorf("with the old file: got %+v, want the first signature refused", got)
	}

	update()

	p.lose = true
	renewal := func() *intent.Signed {
		p.pay("job") // The stored signature gets no answer.

		w := p.wish("job", "1")
		w.Sign = func(i *intent.Intent) (*intent.Signed, error) {
			p.lose = true
			return intent.Sign(p.key, p.net, *i)
		}

		got := p.send(w)
		if !errors.Is(got.Err, ErrUncertain) {
			t.Fatalf("without an answer to the renewal: got %+v, want %v", got, ErrUncertain)
		}

		return got.Signed
	}()

	p.restart()

	if got := p.pay("job"); got.State != Pending || got.Signed.Sig != renewal.Sig || renewal.Nonce != 1 {
		t.Errorf("after a restart: got %+v, want the stored renewal pending under the nonce 1", got)
	}
}

func TestAFalseFeeDoesNotBlockAReference(t *testing.T) {
	p := newPayer(t)
	honest := p.file
	p.rules = p.net
	p.amendFee(77, p.file.Time)

	if got := p.pay("job"); got.Code != intent.BadFee {
		t.Fatalf("got %+v, want %s", got, intent.BadFee)
	}

	p.net = honest.Intents()

	if got := p.pay("job"); got.State != Pending || got.Signed.Nonce != 1 {
		t.Errorf("with the true file: got %+v, want it pending under the nonce 1", got)
	}
}

func TestTheSignatureThatALiarHasKeptPaysTheWish(t *testing.T) {
	for _, state := range []State{Pending, Settled} {
		p := newPayer(t)
		l := liar{says: Result{Code: intent.FeeRaised}}
		l.inFrontOf(p)
		first := p.pay("job")

		p.amendFee(30, p.now.Unix())

		if got := p.pay("job"); !got.Renewed || len(l.seen) != 2 || l.top != 1 {
			t.Fatalf("got %+v and %d signatures up to the nonce %d, want two under 1", got, len(l.seen), l.top)
		}

		p.set(first.Signed, state)
		p.restart()

		if got := p.pay("job"); got.Err != nil || got.State != state || got.Signed.Sig != first.Signed.Sig {
			t.Errorf("got %+v, want the first signature %s", got, state)
		}
	}
}

func TestARefusedFeeRenewsNoForgottenNonce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		l := liar{says: Result{Code: intent.FeeRaised}}
		l.inFrontOf(p)
		p.renewAs(asSessionKey)
		pause(t.Context(), 100*24*time.Hour)

		p.now = time.Now()
		p.amendFee(30, p.file.Time)

		if got := p.renewAs(asSessionKey); !errors.Is(got.Err, ErrNonceForgotten) || len(l.seen) != 1 {
			t.Errorf("got %+v and %d signatures, want %v and one", got, len(l.seen), ErrNonceForgotten)
		}
	})
}

func TestAnEqualPaymentAtAnotherRateIsNamed(t *testing.T) {
	p := newPayer(t)
	p.payAndLose("job")
	p.amendFee(30, p.file.Time)

	other := p.signedElsewhere(func(i *intent.Intent) {
		i.Amount /= 2
		i.Fee /= 2
		i.Created--
	})
	p.set(other, Settled)

	if got := p.pay("job"); !got.Lost || got.EqualPayment == nil {
		t.Errorf("got %+v, want it lost to an equal payment", got)
	}
}

func TestABuyKeepsItsNonceAcrossANewFee(t *testing.T) {
	for _, isOfEarlierRelease := range []bool{false, true} {
		p := newPayer(t)
		buy := func() intent.Intent {
			i := p.draftOf(intent.Buy)
			i.Amount = 1e6
			i.Fee = intent.Fee(i.Amount, p.net.FeeBps)

			return i
		}

		w := p.unnamed(buy())
		if isOfEarlierRelease {
			w.Reference = referenceByContent(buy())
		}

		p.lose = true
		p.send(w)
		p.endOldRate()()
		p.restart()

		if got := p.send(p.unnamed(buy())); got.State != Pending || !got.Renewed || got.Signed.Nonce != 1 {
			t.Errorf("of an earlier release: %t: got %+v, want it renewed under the nonce 1", isOfEarlierRelease, got)
		}
	}
}

// The payer's file changes its rate between the calls, while the first node lies and the others lose answers.
func TestAPaymentSettlesOnceAmongDrawnFees(t *testing.T) {
	testseed.Each(t, 0, 100, func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) {
			m := newMishaps(t, seed)
			m.lies = []intent.Code{intent.FeeRaised, intent.BadFee, intent.FeeRaised, intent.Expired, intent.NonceUsed}
			rates := rand.New(rand.NewPCG(seed, 1))

			for calls := 0; calls < 6 && !m.tryToPay(); calls++ {
				m.amendFee((m.file.FeeBps+1+rates.Uint64N(50))%100, m.file.Time)
				oneOf(m.random, m.letTimePass, func() {})()
			}

			if m.settleAll(); len(m.nonces) > 1 {
				t.Errorf("got payments with the nonces %v, want at most one", m.nonces)
			}
		})
	})
}

func TestAShopWithAnOldFileFindsAPaymentAtANewFee(t *testing.T) {
	p := newPayer(t)
	founders := p.file
	p.amendFee(30, p.file.Time)

	paid := p.signedElsewhere(func(i *intent.Intent) { i.Memo = "order 7" })
	p.set(paid, Settled)

	request := &Request{To: *paid.To, Mint: *paid.Mint, Reference: paid.Memo}
	if got, err := p.box.node.FindPayment(t.Context(), founders, request); got == nil {
		t.Errorf("got %v, want the payment", err)
	}

	id := idOf(p.net, &paid.Intent)
	if got, err := p.box.node.ProvenIntent(t.Context(), founders, id); err != nil || got.State != Settled {
		t.Errorf("got %+v, %v, want it settled", got, err)
	}
}

func TestABidIsReadAtEachRate(t *testing.T) {
	const expires = 1_800_007_800 // that of sampleBid

	p := newPayer(t)
	founders := p.net
	links := map[uint64]string{}

	for _, bps := range []uint64{0, 50, 30} {
		links[p.net.FeeBps] = sampleBid(t, p.net, false, func(*Bid) {})
		p.amendFee(bps, expires)
	}

	for bps, link := range links {
		b, err := ParseBid(p.net, link)
		if err != nil {
			t.Fatalf("at %d basis points: got %v, want the bid", bps, err)
		}

		if got, err := b.cost(p.net); err != nil || got != b.Amount+intent.Fee(b.Amount, bps) {
			t.Errorf("at %d basis points: got the cost %d, %v, want that of its own fee", bps, got, err)
		}
	}

	if _, err := ParseBid(founders, links[50]); err == nil || !strings.Contains(err.Error(), "paradox network update") {
		t.Errorf("with the founders' file: got %v, want the remedy", err)
	}
}

func TestABidThatOutlastsItsRateIsOver(t *testing.T) {
	p := newPayer(t)
	link := sampleBid(t, p.net, false, func(*Bid) {})
	p.amendFee(30, p.file.Time)

	b, err := ParseBid(p.net, link)
	if err != nil {
		t.Fatal(err)
	}

	if err := (&Trader{Node: p.box.node, File: p.file}).checkBidder(t.Context(), b); !isOver(err) ||
		!strings.Contains(err.Error(), "bid again") {
		t.Errorf("got %v, want it over for its fee", err)
	}
}
