package node

import (
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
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
