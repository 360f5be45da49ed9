package node

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"math/rand/v2"
	"reflect"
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
	i.Expires = cmp.Or(i.Expires, time.Now().Unix()+1800)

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
	s.sendRaw(user, walletKey(user), intent.Intent{Kind: intent.Cancel, Nonce: nonce, Created: s.pastDate()})
}

// submitBid has the seller of a bid sign a drawn try and submit it. It returns the ask, or nil if it has left it out.
func (s *sequence) submitBid(b *bid) *intent.Signed {
	try := s.Uint64N(b.signed.Lot.Tries)
	ask := s.signAs(walletKey(b.seller), *b.signed.Ask(s.net, try))
	buy := b.signed.Buys[try]

	if s.clashesByChance(&ask.Intent) || s.clashesByChance(&buy.Intent) {
		return nil
	}

	s.submitted.Store(buy, true)
	s.t.Logf("  the seller submits the bid of %d: %v", b.price, s.submit(0, ask, buy)[1].Err)

	return ask
}

// force submits a bid that is dead or not covered. It must buy nothing, and hold up no key of its bidder.
func (s *sequence) force(b *bid) {
	ask := s.submitBid(b)
	if ask == nil {
		return
	}

	s.spend(b.bidder)
	s.payWithHighNonce(b.bidder)
	s.checkOwner()
	s.cancelRaw(b.seller, ask.Nonce) // The ask would stay in the market.

	b.open = b.open && b.lot != ""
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

// hoard returns every intent that a node has been sent, including those that it has refused, in a drawn order.
func (s *sequence) hoard() []*intent.Signed {
	var all []*intent.Signed

	for key := range s.submitted.Range {
		signed, _ := key.(*intent.Signed)
		all = append(all, signed)
	}

	slices.SortFunc(all, func(a, b *intent.Signed) int { return bytes.Compare(a.Sig[:], b.Sig[:]) })

	// The number of intents can differ between runs of a seed, and must not change the later steps.
	rand.New(rand.NewPCG(s.Uint64(), 0)).Shuffle(len(all), reflect.Swapper(all))

	return all
}

// replayOne submits an intent again. A payment that was refused can settle now, within what its key has left, and so
// can a revoke (docs/decisions/0053-superseded-intents.md). Nothing else may have an effect.
func (s *sequence) replayOne(i *intent.Signed) {
	id, err := i.ID(s.net)
	s.check(err)

	isKnown := func(n *running) bool { return n.pool.Known(id) || n.records.HasOutcome(id) }
	wasRefused := !slices.ContainsFunc(s.nodes, isKnown)

	if s.submit(0, i)[0].Err != nil || !wasRefused || i.Kind == intent.Ask || i.Kind == intent.Buy {
		return
	}

	s.t.Logf("  the node takes from the hoard: %s", describe(i))

	switch r := s.awaitEnd(id); {
	case !r.ok():
	case i.Kind == intent.Pay:
		s.check(s.model.charge(userOf(i.From), i.Total(), r))
		s.model.lost[id] = true
	case i.Kind == intent.Revoke:
		s.model.revoke(userOf(i.From))
	default:
		s.t.Fatalf("a hoarded %s: got success, want no effect", i.Kind)
	}
}

func userOf(wallet intent.Key) (user int) {
	for user < sequenceUsers && publicOf(walletKey(user)) != wallet {
		user++
	}

	return user
}

// replay submits the whole hoard, and the bids that former owners still hold.
func (s *sequence) replay() {
	for _, signed := range s.hoard() {
		if !s.clashesByChance(&signed.Intent) {
			s.replayOne(signed)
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
	s.must(s.awaitEnd(ids[0]))
	s.model.spend(user, 1)
}

func (s *sequence) checkOwner() {
	item, err := s.readers[0].Item(s.context(), s.item, "")
	s.check(err)

	want := publicOf(walletKey(s.model.owner))
	if got := *cmp.Or(item.ConfirmedOwner, &item.Owner); got != want {
		s.t.Fatalf("the item's owner: got %s, want %s", got, want)
	}
}
