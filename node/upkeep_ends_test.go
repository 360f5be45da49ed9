package node

import (
	"fmt"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

func TestTheCancelOfAnExpiredAskSparesTheNextOfferWithItsNonce(t *testing.T) {
	for _, when := range []string{"before", "after"} {
		t.Run(when, func(t *testing.T) {
			inVirtualTime(t, "plain"+withTokens, func(s *sequence) {
				s.stockTokens()

				d := s.devices[loner][0]
				old := s.must(d(order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot, Lifetime: 60})).ID
				s.wantCode(d(order{Do: "settled", ID: old}), intent.Expired)

				if when == "before" {
					s.wantCode(d(order{Do: "end offer", ID: old}), intent.NonceUsed)
				}

				time.Sleep(3 * time.Minute) // The outbox holds the nonce a little longer.
				s.must(d(order{Do: "restart"}))

				next := s.must(d(order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID
				if when == "after" {
					s.wantCode(d(order{Do: "end offer", ID: old}), intent.NonceUsed)
				}

				s.fillWindow(loner)
				s.must(d(order{Do: "spend", Amount: 1}))
				s.wantOffer(loner, next, client.Pending)
			})
		})
	}
}

func TestANodeThatHidesASuccessorGetsNoSecondAsk(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		d := s.devices[loner][0]
		ask := order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot, Reference: "lot"}
		id := s.must(s.call(loner, ask)).ID

		first, err := s.readers[0].Intent(s.context(), id)
		s.check(err)

		s.fillWindow(loner)
		successor := *s.must(d(order{Do: "spend", Amount: 1})).Displaced[0].Successor
		s.spread(successor)
		s.settles(0, order{Do: "buy", ID: id, Amount: tokenPrice})

		const dropped = `{"id":"%s","state":"dropped","dropped":{"code":"cancelled"},"intent":%s}`

		s.lies.Store(fmt.Sprint("/api/intents/", id), fmt.Sprintf(dropped, id, first.Intent))
		s.lies.Store(fmt.Sprint("/api/intents/", successor), nil)

		if got := s.must(d(ask)); got.ID != id || got.State != client.Pending {
			s.t.Fatalf("the repeated ask: got %s as %s, want %s as pending", got.ID, got.State, id)
		}

		if r := s.secondDevice()(order{Do: "reprice", ID: id, Amount: tokenPrice + 1, Quantity: tokenLot}); r.ok() {
			s.t.Fatal("a new price for a sold offer: got success, want an error")
		}
	})
}

func TestTokensInMidMoveGetOneNewPrice(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		d := s.devices[loner][0]
		other := s.secondDevice()
		id := s.must(s.call(loner, order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID

		s.crashInUpkeep(func() {})

		for range 2 {
			s.must(other(order{Do: "reprice", ID: id, Amount: tokenPrice + 1, Quantity: tokenLot}))
			s.must(d(order{Do: "spend", Amount: 1}))
			s.wantAsks(tokenPrice + 1)
		}
	})
}

func TestAllIDsOfAnOfferLeadToOneNewPrice(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		d := s.devices[loner][0]
		first := s.must(s.call(loner, order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID

		s.fillWindow(loner)
		successor := *s.must(d(order{Do: "spend", Amount: 1})).Displaced[0].Successor

		for _, id := range []intent.ID{first, successor} {
			s.must(d(order{Do: "reprice", ID: id, Amount: tokenPrice + 1, Quantity: tokenLot}))
			s.wantAsks(tokenPrice + 1)
		}
	})
}
