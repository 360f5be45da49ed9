package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// A shop follows a script at an honest node, for the orders of nonces that few seeds draw.
type shop struct {
	*life

	node *client.Client
	box  *client.Outbox
	// beforeAsk runs before upkeep signs an ask.
	beforeAsk func()
}

func inShop(t *testing.T, script func(*shop)) {
	synctest.Test(t, func(t *testing.T) {
		s := &shop{life: newLife(t, Cast{}, 1, Offer), beforeAsk: func() {}}
		s.node = must(client.New(s.archive.address)).WithTransport(s.call.Transport)

		s.box = must(s.node.OpenOutbox(s.call.Outbox)).WithUpkeep(client.Upkeep{File: s.file, Sign: s.sign})
		defer s.box.Close()

		script(s)
	})
}

func (s *shop) sign(i *intent.Intent) (*intent.Signed, error) {
	if i.Kind == intent.Ask {
		s.beforeAsk()
	}

	return intent.Sign(s.wallet, s.net, *i)
}

func (s *shop) meanwhile(mishap func()) {
	s.mu.Lock()
	defer s.mu.Unlock()

	mishap()
}

func (s *shop) builder(nonce uint64) *draft.Builder {
	return &draft.Builder{From: s.call.Wallet, Signer: s.call.Wallet, Nonce: nonce, Now: time.Now()}
}

func (s *shop) submit(reference string, build func(uint64) (*intent.Intent, error)) client.Sent {
	w := client.Wish{
		Reference: reference, Wallet: s.call.Wallet, Signer: s.call.Wallet, Draft: build, Sign: s.sign, RenewUnpaid: true,
	}

	return s.box.SubmitAll(s.ctx, s.net, []client.Wish{w})[0]
}

// payWage pays more than the wallet has at first.
func (s *shop) payWage() client.Sent {
	return s.submit("wage", func(nonce uint64) (*intent.Intent, error) {
		return s.builder(nonce).Pay(s.net, "100", Money, public(s.payee).String())
	})
}

func (s *shop) list(lifetime time.Duration) intent.ID {
	s.names++

	return *s.submit(fmt.Sprint("offer ", s.names), func(nonce uint64) (*intent.Intent, error) {
		b := s.builder(nonce)
		b.Lifetime = lifetime

		return b.Ask(s.net, Goods, "1", Amount, Money, "")
	}).ID
}

// listOverWage lets a wage expire, and an offer take its nonce. An hour later, the wallet has the funds.
func (s *shop) listOverWage(lifetime time.Duration) intent.ID {
	s.payWage()
	s.meanwhile(s.waitForHours)

	ask := s.list(lifetime)
	s.meanwhile(s.waitForHours)
	s.meanwhile(s.fund)

	return ask
}

func (s *shop) expect(payments int, open ...intent.ID) {
	s.t.Helper()
	s.meanwhile(s.release)

	if got := s.payments(); got != payments {
		s.t.Errorf("got %d payments, want %d", got, payments)
	}

	for _, ask := range open {
		if got := must(s.node.Intent(s.ctx, ask)).State; got != client.Pending {
			s.t.Errorf("got an offer that is %s, want it open", got)
		}
	}
}

func TestOlderOffersMoveWithTheOneThatHasTakenANonce(t *testing.T) {
	inShop(t, func(s *shop) {
		asks := []intent.ID{s.list(0), s.listOverWage(70 * time.Minute)}
		s.payWage()
		s.expect(1, asks...)
	})
}

func TestARenewalAtALaggingNodeEndsNoOffer(t *testing.T) {
	inShop(t, func(s *shop) {
		s.payWage()
		s.meanwhile(s.waitForHours)
		s.meanwhile(s.fund)

		earlier := &view{opening: s.opening, entries: slices.Clone(s.entries)}
		ask := s.list(0)

		s.meanwhile(func() { s.archive.frozen = earlier })
		s.payWage()
		s.meanwhile(func() { s.archive.become(well) })
		s.payWage()
		s.expect(1, ask)
	})
}

func TestAnUnusedNonceBelowEndsNoOffer(t *testing.T) {
	inShop(t, func(s *shop) {
		s.list(90 * time.Minute)

		ask := s.listOverWage(0)
		s.payWage()
		s.expect(1, ask)
	})
}

func TestAnOfferThatCannotComeBackIsNotCancelled(t *testing.T) {
	inShop(t, func(s *shop) {
		s.meanwhile(s.listElsewhere)

		ask := s.listOverWage(0)
		if got := s.payWage().Remedy; !strings.Contains(got, "Cancel the ask "+ask.String()) {
			t.Errorf("got %q, want the advice to cancel %s", got, ask)
		}

		s.expect(0, ask)
	})
}

func TestAnotherDeviceEndsAnOfferInTheMiddleOfThatMove(t *testing.T) {
	inShop(t, func(s *shop) {
		ask := s.listOverWage(0)
		s.beforeAsk = func() {
			device := &client.Owner{Node: s.node, File: s.file, Sign: s.sign}
			device.CancelAsk(s.ctx, ask, *must(s.builder(1).Cancel(s.net, 1)))
		}

		s.payWage()
		s.expect(1)

		if got := s.archive.asks().Asks; len(got) != 0 {
			t.Errorf("got %d offers, want none", len(got))
		}
	})
}

func TestAnOfferOnTheNonceOfAnExpiredRefundStopsNoOther(t *testing.T) {
	inShop(t, func(s *shop) {
		var order intent.ID

		s.meanwhile(func() { order = s.transfer(s.payee, s.wallet, "10") })
		s.meanwhile(s.drain)
		s.box.RefundPart(s.ctx, s.file, s.wallet, order, 6*unit, "part")
		s.meanwhile(s.waitForHours)

		ask := s.list(0)
		s.meanwhile(s.fund)
		s.box.Refund(s.ctx, s.file, s.wallet, order, 0)
		s.expect(1, ask)

		if got := s.box.RefundPart(s.ctx, s.file, s.wallet, order, 6*unit, "part"); !errors.Is(got.Err, client.ErrRefund) {
			t.Errorf("the part on top: got %+v, want %v", got, client.ErrRefund)
		}
	})
}
