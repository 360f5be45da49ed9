package node

import (
	"cmp"
	"crypto/ed25519"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// In these steps a user keeps every signature that it has seen, and submits it without a client's checks.

func walletKey(user int) ed25519.PrivateKey { return consensustest.NewWallet(user).Key }

// nonces returns the floor of a user's key, and its free nonces in ascending order.
func (s *sequence) nonces(user int, key ed25519.PrivateKey) (floor uint64, free []uint64) {
	w, err := s.readers[0].Nonce(s.context(), publicOf(walletKey(user)), publicOf(key))
	s.check(err)

	for n := w.Next; n != 0 && n <= w.Floor+ledger.NonceWindow; n++ {
		if at := int(n - w.Next); at >= len(w.Taken) || w.Taken[at] == '0' {
			free = append(free, n)
		}
	}

	return w.Floor, free
}

// signRaw signs an intent of a user without a client. By default it is created now, and has the lowest free nonce.
func (s *sequence) signRaw(user int, key ed25519.PrivateKey, i intent.Intent) *intent.Signed {
	i.From = publicOf(walletKey(user))
	i.Created = cmp.Or(i.Created, time.Now().Unix())
	i.Expires = time.Now().Unix() + 1800

	if publicOf(key) != i.From {
		i.Signer = new(publicOf(key))
	}

	if i.Nonce == 0 {
		_, free := s.nonces(user, key)
		i.Nonce = free[0]
	}

	return s.signAs(key, i)
}

// smallPayment returns the draft of a payment to the shop.
func (s *sequence) smallPayment(nonce uint64) intent.Intent {
	return intent.Intent{Kind: intent.Pay, To: &s.shop, Mint: &s.file.Mints[0].Mint, Amount: 1, Nonce: nonce}
}

// cancelRaw cancels a user's nonce, unless that is used, and waits for the end of the cancel.
func (s *sequence) cancelRaw(user int, nonce uint64) {
	v := s.submit(0, s.signRaw(user, walletKey(user), intent.Intent{Kind: intent.Cancel, Nonce: nonce}))[0]
	if v.Err == nil {
		s.await(reply{ID: *v.ID, device: s.devices[0][0]}, "settled")
	}
}

// submitBid has the seller of a bid sign a drawn try and submit it. It returns the ask.
func (s *sequence) submitBid(b *bid) *intent.Signed {
	parsed := s.parsed(b)
	try := s.Uint64N(parsed.Lot.Tries)
	ask := s.signAs(walletKey(b.seller), *parsed.Ask(s.net, try))

	s.submitted.Store(parsed.Buys[try], true)
	s.t.Logf("  the seller submits the bid of %d: %v", b.price, s.submit(0, ask, parsed.Buys[try])[1].Err)

	return ask
}

// force submits a bid that is dead or not covered. It must buy nothing, and hold up no key of its bidder.
func (s *sequence) force(b *bid) {
	ask := s.submitBid(b)

	s.spend(b.bidder)
	s.payWithHighNonce(b.bidder)
	s.checkOwner()

	// The ask would stay in the market. Its cancel also ends the direct bids that happen to name the same nonce.
	s.cancelRaw(b.seller, ask.Nonce)

	for _, other := range s.model.bids {
		if other.open && other.seller == b.seller && other.lot == "" && s.parsed(other).Lot.Nonce == ask.Nonce {
			other.open = false
		}
	}
}

// forceAny forces a dead bid, or a new one beyond its bidder's means.
func (s *sequence) forceAny() {
	if dead := s.deadBids(); len(dead) > 0 && s.IntN(2) == 0 {
		s.force(dead[s.IntN(len(dead))])
		return
	}

	b := &bid{bidder: s.stranger(), price: beyondMeans}

	s.open(b.bidder, 1)
	s.nextSecond()
	s.place(b)
	s.force(b)
}

// deadBids returns the bids that have ended.
func (s *sequence) deadBids() []*bid {
	return slices.DeleteFunc(slices.Clone(s.model.bids), func(b *bid) bool { return b.open })
}

// replay submits every intent again that a node has published, and the bids that former owners still hold.
func (s *sequence) replay() {
	for key := range s.submitted.Range {
		signed, _ := key.(*intent.Signed)
		id, err := signed.ID(s.net)
		s.check(err)

		if s.nodes[0].pool.Known(id) || s.nodes[0].records.HasOutcome(id) {
			s.submit(0, signed)
		}
	}

	for _, b := range s.deadBids() {
		if b.seller != s.model.owner {
			s.submitBid(b)
		}
	}
}

// resell auctions the item twice. The first seller bids on the second lot, and submits the bids that it still holds.
func (s *sequence) resell() {
	for range 2 {
		s.nextSecond()

		var bids []*bid
		for other := 1; other < sequenceUsers; other++ {
			bids = append(bids, &bid{bidder: (s.model.owner + other) % sequenceUsers, price: s.price()})
		}

		s.lotWith(bids...)
		s.replay()
		s.closeLot(bids...)
	}
}

// payWithHighNonce has a user's session key pay with a nonce above those of all bids, if it has anything left.
func (s *sequence) payWithHighNonce(user int) {
	if s.model.left[user] == 0 {
		return
	}

	key := seedKey("session", user)
	_, free := s.nonces(user, key)
	ids := s.take(0, s.signRaw(user, key, s.smallPayment(free[len(free)-1])))

	s.t.Log("  the bidder's session key pays")
	s.must(s.await(reply{ID: ids[0], device: s.devices[0][0]}, "settled"))
	s.model.spend(user, 1)
}

// buyBackBackdated sells the item after a bid. The seller then buys it back with a drawn date, and forces the bid.
func (s *sequence) buyBackBackdated() {
	seller := s.model.owner
	first := s.offer()

	s.nextSecond()

	early := time.Now().Unix()
	b := s.bidDirectly()

	s.buy(s.stranger(), first)
	s.settle()

	// Its date can revive the seller's own asks, which harms nobody else.
	for _, e := range s.nodes[0].pool.OfWallet(publicOf(walletKey(seller))) {
		if e.Signed.Kind == intent.Ask {
			s.cancelRaw(seller, e.Signed.Nonce)
		}
	}

	back := s.offer()
	ids := s.take(0, s.signRaw(seller, walletKey(seller), intent.Intent{
		Kind: intent.Buy, Ask: &back.id, Mint: &s.file.Mints[0].Mint, Amount: back.price, Created: early - 2 + s.Int64N(5),
	}))

	s.check(s.model.bought(seller, back, s.await(reply{ID: ids[0], device: s.devices[0][0]}, "settled")))
	s.force(b)
}

func (s *sequence) checkOwner() {
	item, err := s.readers[0].Item(s.context(), s.item, "")
	s.check(err)

	want := publicOf(walletKey(s.model.owner))
	if got := *cmp.Or(item.ConfirmedOwner, &item.Owner); got != want {
		s.t.Fatalf("the item's owner: got %s, want %s", got, want)
	}
}
