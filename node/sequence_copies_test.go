package node

import (
	"net/http"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// A node could keep a second approval, and submit it once the first is used up or revoked.
func TestNoApprovalLeavesADeviceWhileItsKeyHasASession(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		open := order{Do: "open", Amount: sessionLimit}

		s.settles(loner, open)
		s.wantCode(s.call(loner, open), intent.SessionExists)

		if got := len(s.hoard()); got != 1 {
			s.t.Fatalf("got %d submitted approvals, want 1", got)
		}

		s.settles(loner, order{Do: "pay", Amount: sessionLimit})
		s.settles(loner, open)
	})
}

func TestTheRetryOfALostOpeningReportsItsSession(t *testing.T) {
	inVirtualTime(t, "plain", func(s *sequence) {
		open := order{Do: "open", Amount: sessionLimit}

		// The client repeats a request that fails on a reused connection, so every answer is lost.
		s.meddle.Store(new(func(*intent.Signed) { s.losing.Store(true) }))

		if r := s.devices[loner][0](open); r.Error == "" {
			s.t.Fatalf("got %v, want a lost answer", r)
		}

		s.meddle.Store(nil)
		s.spend(loner)
		s.settles(loner, open)
	})
}

// The first opening never reaches the node, and another device opens the session before the retry.
func TestARetrySendsNoApprovalBesideAnotherSession(t *testing.T) {
	open := order{Do: "open", Amount: sessionLimit}

	inBothClients(t, func(s *sequence) {
		s.meddle.Store(new(func(*intent.Signed) { panic(http.ErrAbortHandler) }))
		s.devices[0][0](order{Do: "spend", Amount: 1}) // It is lost too, so the openings get different nonces.
		s.devices[0][0](open)
		s.meddle.Store(nil)

		other := s.devices[0][1]
		s.must(s.await(reply{ID: other(open).ID, device: other}, "settled"))
		s.submitted.Clear()
		s.wantCode(s.devices[0][0](open), intent.SessionExists)

		if got := len(s.hoard()); got != 0 {
			s.t.Fatalf("got %d submitted approvals, want 0", got)
		}
	})
}

// The history omits a wallet that has bought and sold an item within one height.
func TestAnItemShowsTheSettledSaleOfItsConfirmedOwner(t *testing.T) {
	inVirtualTime(t, "window", func(s *sequence) {
		s.buy(loner, s.offer())
		s.buy(1, s.offer())

		sold := time.Now().Unix()

		s.settle()
		s.buy(loner, s.offer())

		item, err := s.readers[0].Item(s.context(), s.item, "")
		s.check(err)

		if item.ConfirmedParted < sold {
			s.t.Errorf("got the last sale at %d, want at least %d", item.ConfirmedParted, sold)
		}
	})
}

// The first device still has a record of an expired ask, whose nonce the second one uses again.
func TestANewPriceEndsTheAskOfAnotherDevice(t *testing.T) {
	inVirtualTime(t, "plain", func(s *sequence) {
		s.must(s.devices[0][0](order{Do: "ask", Amount: 1, Lifetime: 8}))
		<-time.After(20 * time.Second)
		s.spend(loner)

		old := s.must(s.devices[0][1](order{Do: "ask", Amount: 2}))
		next := s.must(s.devices[0][0](order{Do: "reprice", ID: old.ID, Amount: 3}))

		s.model.offered(next.ID, 0, 3)
		s.checkMarket()
	})
}

func TestAnAskFollowsABuyBackWithAHigherNonce(t *testing.T) {
	test := func(s *sequence) {
		s.nextSecond()
		s.buy(loner, s.offer())

		back := s.offer()
		buy := s.draftBuy(back, 0)
		buy.Nonce = 500
		sent := reply{ID: s.take(0, s.signRaw(0, walletKey(0), buy))[0], device: s.devices[0][0]}

		s.check(s.model.bought(0, back, s.await(sent, "confirmed")))
		s.buy(1, s.offer())
	}

	t.Run("virtual", func(t *testing.T) { inVirtualTime(t, "window", test) })
	inBothClients(t, test)
}
