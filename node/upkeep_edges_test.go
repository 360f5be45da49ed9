package node

import (
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

func TestADirectBidFindsTheLastNonceOfItsSeller(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		d := s.devices[0][0]
		id := s.must(d(order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID

		s.useNonces(0, 1)
		s.must(d(order{Do: "accept", Link: s.must(s.call(1, order{Do: "bid", Amount: 7})).Link}))
		s.wantMoved(id, false)
		s.wantOffer(0, id, client.Pending)
	})
}

func TestAnOfferStaysInMidMoveWhileAShorterAskHasItsNewNonce(t *testing.T) {
	s := newSequence(t, "plain"+withTokens, newGoDevice)
	s.stockTokens()
	s.lonerOwns()

	id := s.must(s.call(loner, order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID
	s.crashInUpkeep(func() {})

	s.take(0, s.signRaw(loner, walletKey(loner), intent.Intent{
		Kind: intent.Ask, Item: s.item, Mint: &s.file.Mints[0].Mint, Amount: 50,
		Nonce: s.nextNonceAtTheLoner(), Expires: time.Now().Unix() + 120,
	}))
	s.wantOffer(loner, id, client.Pending)
}

func TestANewPriceWaitsForAPaymentThatHasTheSuccessorsNonce(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		other := s.secondDevice()
		id := s.must(s.call(loner, order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID
		s.crashInUpkeep(func() {})

		uncovered := s.uncoveredPayment(s.nextNonceAtTheLoner())
		uncovered.Expires = time.Now().Unix() + 8
		payment := s.take(1, s.signRaw(loner, walletKey(loner), uncovered))[0]

		reprice := order{Do: "reprice", ID: id, Amount: tokenPrice + 1, Quantity: tokenLot}
		r := other(reprice)

		for _, n := range s.nodes {
			s.wait("the payment has expired", func() bool { return !n.pool.Known(payment) })
		}

		if !r.ok() {
			r = s.must(other(reprice))
		}

		s.spread(r.ID)
		s.settles(0, order{Do: "buy", ID: r.ID, Amount: reprice.Amount})
		s.must(s.devices[loner][0](order{Do: "spend", Amount: 1}))
		s.wantAsks()
	})
}

func (s *sequence) uncoveredPayment(nonce uint64) intent.Intent {
	payment := s.smallPayment(nonce)
	payment.Amount = beyondMeans
	payment.Fee = intent.Fee(beyondMeans, s.file.FeeBps)

	return payment
}
