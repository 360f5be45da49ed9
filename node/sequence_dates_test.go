package node

import (
	"crypto/ed25519"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// In these steps a user signs without a client, and chooses the dates of its own intents.

// pastDate draws a time in the last 20 seconds.
func (s *sequence) pastDate() int64 { return time.Now().Unix() - s.Int64N(20) }

// sendRaw signs and submits an intent, and waits for its end.
func (s *sequence) sendRaw(user int, key ed25519.PrivateKey, i intent.Intent) reply {
	signed := s.signRaw(user, key, i)
	s.t.Logf("    sent: %s", describe(signed))

	v := s.submit(0, signed)[0]
	if v.Err != nil {
		return reply{Code: v.Err.Code}
	}

	return s.awaitEnd(*v.ID)
}

func (s *sequence) awaitEnd(id intent.ID) reply {
	return s.await(reply{ID: id, device: s.devices[0][0]}, "settled")
}

func (s *sequence) draftBuy(o *offer, created int64) intent.Intent {
	return intent.Intent{Kind: intent.Buy, Ask: &o.id, Mint: &s.file.Mints[0].Mint, Amount: o.price, Created: created}
}

// buyRaw buys with a wallet's own key. A date of 0 means the current time.
func (s *sequence) buyRaw(buyer int, o *offer, created int64) {
	s.t.Logf("  user %d buys without a client", buyer)
	s.check(s.model.bought(buyer, o, s.sendRaw(buyer, walletKey(buyer), s.draftBuy(o, created))))
}

// buyByKey buys with a session key, whose backdating must not revive the asks of its wallet.
func (s *sequence) buyByKey(buyer int, o *offer) {
	s.t.Logf("  the key of user %d buys with a drawn date", buyer)
	s.settle()
	s.check(s.model.bought(buyer, o, s.sendRaw(buyer, seedKey("session", buyer), s.draftBuy(o, s.pastDate()))))
	s.model.spend(buyer, o.price)
}

// offerDated makes an offer with a date.
func (s *sequence) offerDated(created int64) *offer {
	seller := s.model.owner
	ask := s.signRaw(seller, walletKey(seller), s.withRoyalty(intent.Intent{
		Kind: intent.Ask, Item: s.item, Mint: &s.file.Mints[0].Mint, Amount: s.price(), Created: created,
	}))

	o := s.model.offered(s.take(0, ask)[0], seller, ask.Amount)
	s.submitted.Store(ask, true)
	s.spread(o.id)

	return o
}

// bidOnLotDatedAhead bids on a lot that claims to open later, so that a sale seems to precede it.
func (s *sequence) bidOnLotDatedAhead() *bid {
	key := walletKey(s.model.owner)
	_, free := s.nonces(s.model.owner, key)
	opened := time.Now().Unix() + 5 + s.Int64N(15)

	lot := client.Lot{
		Seller: publicOf(key), Item: s.item, Mint: s.file.Mints[0].Mint, Least: 1, Step: 1, Royalty: s.royalty,
		Opened: opened, Ends: opened + 1, Expires: opened + 1800, Nonce: free[len(free)/4], Tries: 1,
	}
	lot.Sig = intent.Signature(ed25519.Sign(key, []byte(lot.Text(s.net))))

	b := s.drawBid()
	b.lot = lot.Link(s.net, "")
	s.place(b)

	return b
}

// buyBackBackdated sells the item after a bid, buys it back, and forces the bid. The seller draws the dates of its lot,
// its ask and its buy.
func (s *sequence) buyBackBackdated() {
	seller := s.model.owner
	first := s.offer()

	s.nextSecond()

	early := time.Now().Unix()
	placeBid := s.bidDirectly

	if s.isVirtual() && s.IntN(2) == 0 {
		placeBid = s.bidOnLotDatedAhead
	}

	b := placeBid()

	if s.IntN(2) == 0 {
		first = s.offerDated(early + s.Int64N(6))
	}

	s.buy(s.stranger(), first)
	s.settle()

	// Its date can revive the seller's own asks, which does not affect other wallets.
	for _, e := range s.nodes[0].pool.OfWallet(publicOf(walletKey(seller))) {
		if e.Signed.Kind == intent.Ask {
			s.cancelRaw(seller, e.Signed.Nonce)
		}
	}

	s.buyRaw(seller, s.offer(), early-2+s.Int64N(5))
	s.waitPast(b.signed.Lot.Ends)
	s.force(b)
}

// awaitOwnAsks waits out the second by which a client can have dated an ask ahead. A buy that precedes the sold ask
// does not count as bringing the item back (decision 0053).
func (s *sequence) awaitOwnAsks(user int) {
	next := time.Now().Unix() + 1

	for key := range s.submitted.Range {
		if i := key.(*intent.Signed); i.Kind == intent.Ask && userOf(i.From) == user && i.Created == next {
			s.wait("the clock reaches the ask", func() bool { return time.Now().Unix() >= next })
		}
	}
}

// The buy precedes the sold ask. Dating it ahead too would revive an ask that another device has signed meanwhile.
func TestABuyBackWithASlowClockRevivesNoAsk(t *testing.T) {
	inVirtualTime(t, "window", func(s *sequence) {
		slowly := func(o order) reply {
			o.Behind = 10
			return s.must(s.call(loner, o))
		}

		s.buy(loner, s.offer())
		s.buy(1, s.offer())
		s.settle()
		s.buy(loner, s.offer())
		s.settle()

		sold := s.model.offered(slowly(order{Do: "ask", Amount: 5}).ID, loner, 5)
		later := time.Now().Add(2 * time.Second)
		s.wait("two seconds pass", func() bool { return time.Now().After(later) })

		spare := s.signRaw(loner, walletKey(loner), intent.Intent{
			Kind: intent.Ask, Item: s.item, Mint: &s.file.Mints[0].Mint, Amount: 1, Nonce: 300,
		})
		s.buy(0, sold)

		o := s.offer()
		s.check(s.model.bought(loner, o, s.await(slowly(order{Do: "buy", ID: o.id, Amount: o.price}), "confirmed")))

		next := slowly(order{Do: "ask", Amount: 6}).ID
		s.settle()

		if got, err := s.readers[0].Intent(s.context(), next); err != nil || !got.Stalled() {
			s.t.Errorf("got %+v and %v for the next ask of that window, want it stalled", got, err)
		}

		if got := s.await(s.call(1, order{Do: "buy", ID: s.take(0, spare)[0], Amount: 1}), "settled"); got.ok() {
			s.t.Error("got a sale by the spare ask, want none")
		}

		s.buy(1, s.offer())
	})
}
