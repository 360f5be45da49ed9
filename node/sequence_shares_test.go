package node

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// withShares ends the mode of a sequence whose item has a royalty, and whose payments and offers have shares.
const withShares = "+shares"

// sequenceRoyalty is 5 %, which rounds down to nothing for the lowest prices.
const sequenceRoyalty = 500

// sharesOf returns the end of a seed's mode. Three seeds in seven have shares.
func sharesOf(seed uint64) string {
	if seed%7%2 == 1 {
		return withShares
	}

	return ""
}

// shareOf returns the share of a new order. Every second payment of a key and every second offer has one.
func (s *sequence) shareOf(o order) uint64 {
	if s.royalty == 0 || o.Do == "spend" || s.orders%2 == 0 {
		return 0
	}

	return o.Amount / 4
}

// withRoyalty returns an ask with the share of the item's issuer, if one is due.
func (s *sequence) withRoyalty(ask intent.Intent) intent.Intent {
	if due := intent.RoyaltyDue(ask.Amount, s.royalty); due > 0 {
		ask.Shares = []intent.Share{{To: s.shop, Amount: due}}
	}

	return ask
}

// wantGains checks what the item's issuer, the payee of commissions and a seller gain by a sale.
func (s *sequence) wantGains(seller int, sell func(), want ...uint64) {
	s.t.Helper()

	balances := func() (list []uint64) {
		s.settle()

		for _, wallet := range []intent.Key{s.shop, s.file.FeeOwner, publicOf(walletKey(seller))} {
			w, err := s.readers[0].Wallet(s.context(), wallet)
			s.check(err)

			list = append(list, w.Entries[0].Balance)
		}

		return list
	}

	before := balances()

	sell()

	got := balances()
	for k := range got {
		got[k] -= before[k]
	}

	if !slices.Equal(got, want) {
		s.t.Fatalf("the gains of the issuer, the platform and the seller: got %v, want %v", got, want)
	}
}

func TestAClosedLotAndAMovedAskPayTheirShares(t *testing.T) {
	t.Parallel()

	for language, newDevice := range map[string]deviceMaker{"go": newGoDevice, "js": newJSDevice} {
		t.Run(language, func(t *testing.T) {
			s := sequenceWithRoyalty(t, newClusterWith(t, 2, paramsOf("prompt", 2)), newDevice, sequenceRoyalty)

			bids := s.lotWith(&bid{bidder: 1, price: 400}, &bid{bidder: loner, price: 600})
			s.wantGains(0, func() { s.closeLot(bids...) }, 30, 0, 570)

			first := s.must(s.call(loner, order{Do: "ask", Amount: 800, Share: 200, Reference: "axe"})).ID
			o := s.model.offered(first, loner, 800)

			s.useNonces(loner, 0)
			s.spend(loner)

			if o.id == first {
				t.Fatal("a payment without a free nonce: got the ask in its place, want it moved")
			}

			s.wantGains(loner, func() { s.buy(1, o) }, 40, 200, 560)
		})
	}
}
