package node

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// A sequenceStep is something that a user does. It tells the model what the user means, and has it check the result.
type sequenceStep struct {
	name   string
	weight int
	do     func(*sequence)
}

func sequenceSteps() []sequenceStep {
	return []sequenceStep{
		{name: "open", weight: 1, do: func(s *sequence) { s.open(s.IntN(sequenceUsers), 1) }},
		{name: "repeat", weight: 3, do: func(s *sequence) { s.open(s.IntN(sequenceUsers), 2) }},
		{name: "revoke", weight: 2, do: func(s *sequence) { s.revoke(s.player()) }},
		{name: "open and revoke", weight: 1, do: (*sequence).regret},
		{name: "pay", weight: 4, do: func(s *sequence) { s.pay(s.player(), 150, 50+100*s.Uint64N(2)) }},
		{name: "offer", weight: 3, do: func(s *sequence) { s.offerFor(s.price(), longLife*s.Int64N(2)) }},
		{name: "change a price", weight: 1, do: (*sequence).changePrice},
		{name: "cancel", weight: 1, do: (*sequence).cancel},
		{name: "buy", weight: 2, do: func(s *sequence) { s.buy(s.stranger(), s.oneOf(s.model.ofOwner())) }},
		{name: "buy back", weight: 3, do: (*sequence).buyBack},
		{name: "bid", weight: 2, do: func(s *sequence) { s.bidDirectly() }},
		{name: "withdraw a bid", weight: 1, do: func(s *sequence) { s.withdrawBid(s.anyBid()) }},
		{name: "accept a bid", weight: 2, do: func(s *sequence) { s.accept(s.anyBid()) }},
		{name: "auction", weight: 1, do: (*sequence).auction},
		{name: "resell", weight: 1, do: (*sequence).resell},
		{name: "force a bid", weight: 2, do: (*sequence).forceAny},
		{name: "replay", weight: 1, do: (*sequence).replay},
		{name: "buy back with a drawn date", weight: 1, do: (*sequence).buyBackBackdated},
		{name: "lose an answer", weight: 2, do: func(s *sequence) { s.losing.Store(true) }},
		{name: "restart", weight: 1, do: (*sequence).restart},
	}
}

// sessionLimit and the amounts of these steps are too small for a fee.
const sessionLimit = 200

// player returns a user, if possible one whose key can spend.
func (s *sequence) player() int {
	users := s.Perm(sequenceUsers)
	return users[max(0, slices.IndexFunc(users, func(u int) bool { return s.model.left[u] > 0 }))]
}

// stranger returns a user who does not have the item.
func (s *sequence) stranger() int {
	return (s.model.owner + 1 + s.IntN(sequenceUsers-1)) % sequenceUsers
}

// oneOf returns one of some offers, or else a new one.
func (s *sequence) oneOf(offers []*offer) *offer {
	if len(offers) == 0 {
		return s.offer()
	}

	return offers[s.IntN(len(offers))]
}

func (s *sequence) sessionLifetime(user int) int64 {
	if s.model.hasLastingSessions[user] {
		return longLife
	}

	return 3600
}

// approve approves a session several times without waiting. Another lifetime makes a copy that no client continues.
func (s *sequence) approve(user, times int, volume uint64) (sent []reply) {
	s.settle() // A node takes the successor of a spent session only then.

	for range times {
		lifetime := s.sessionLifetime(user) + s.Int64N(2)
		sent = append(sent, s.call(user, order{Do: "open", Amount: volume, Lifetime: lifetime}))
	}

	return sent
}

func (s *sequence) open(user, times int) {
	opened := false

	var stalled *reply

	for _, r := range s.approve(user, times, sessionLimit) {
		// A session whose answer was lost can settle before the repeat. Later steps pay with it.
		hasSettled := r.isRepeat && r.Code == intent.SessionExists
		end := s.await(r, "usable")
		opened = end.ok() || hasSettled || opened

		if r.ok() && end.Code == intent.SessionExists {
			stalled = &r
		}
	}

	// An outbox repeats an opening that has stalled until it is cancelled (docs/spec/wishes.md).
	if !opened && s.model.left[user] == 0 && stalled != nil {
		s.settles(user, order{Do: "cancel", ID: stalled.ID})
		opened = s.await(s.approve(user, 1, sessionLimit)[0], "usable").ok()
	}

	if !opened && s.model.left[user] == 0 {
		s.t.Fatal("the opening: got no session, want one")
	}

	s.model.approve(user, sessionLimit)
}

// revoke revokes a key, which then tries to pay.
func (s *sequence) revoke(user int) {
	if r := s.await(s.call(user, order{Do: "revoke"}), "settled"); r.Code != intent.UnknownSession {
		s.must(r)
	}

	s.model.revoke(user)
	s.settle()
	s.pay(user, 1)
}

// regret revokes a key whose session may still be pending.
func (s *sequence) regret() {
	user := s.IntN(sequenceUsers)

	// Once the cancel is deleted, an equal opening is uncertain, so later ones must differ.
	volume := uint64(sessionLimit)
	if s.prunes {
		volume += s.nodes[0].status.Status().Height + 1
	}

	// A device cannot take back what its node has not heard of.
	if r := s.approve(user, 1, volume)[0]; r.ok() {
		for _, n := range s.nodes {
			s.wait("the session has spread", func() bool { return n.pool.Known(r.ID) || n.records.HasOutcome(r.ID) })
		}
	}

	s.revoke(user)
}

// pay makes payments with a user's key, which do not always wait for each other.
func (s *sequence) pay(user int, amounts ...uint64) {
	var sent []reply

	for _, amount := range amounts {
		r := s.call(user, order{Do: "pay", Amount: amount})
		if s.IntN(2) == 0 {
			r = s.await(r, "confirmed")
		}

		sent = append(sent, r)
	}

	for k, r := range sent {
		sent[k] = s.await(r, "confirmed")
	}

	// A later payment can reach the leader first, so those that have succeeded count first.
	for _, succeeded := range []bool{true, false} {
		for k, r := range sent {
			if r.ok() == succeeded {
				s.check(s.model.paid(user, s.withFee(amounts[k]), r))
			}
		}
	}
}

func (s *sequence) price() uint64 { return 1 + s.Uint64N(900) }

func (s *sequence) offer() *offer { return s.offerFor(s.price(), 0) }

// offerFor makes an offer with a lifetime in seconds, or with the device's usual one if that is 0.
func (s *sequence) offerFor(price uint64, lifetime int64) *offer {
	r := s.must(s.call(s.model.owner, order{Do: "ask", Amount: price, Lifetime: lifetime}))

	o := s.model.offered(r.ID, s.model.owner, price)
	o.device = r.deviceNumber
	o.isLasting = lifetime == longLife

	return o
}

func (s *sequence) changePrice() {
	old := s.oneOf(s.model.market())
	price := s.price()
	r := s.must(s.call(old.seller, order{Do: "reprice", ID: old.id, Amount: price}))

	s.model.withdraw(old)
	s.model.offered(r.ID, old.seller, price).device = r.deviceNumber
}

func (s *sequence) cancel() {
	o := s.oneOf(s.model.market())

	// After a lost answer, the second cancel meets the first.
	if r := s.call(o.seller, order{Do: "cancel", ID: o.id}); r.Code == intent.Equivocation || r.Code == intent.NonceUsed {
		s.await(reply{ID: o.id, device: r.device}, "settled")
	} else {
		s.must(s.await(r, "confirmed"))
	}

	s.model.withdraw(o)
}

func (s *sequence) buy(buyer int, o *offer) {
	s.awaitOwnAsks(buyer)

	buy := order{Do: "buy", ID: o.id, Amount: o.price}
	if o.sale != nil && o.buyer == buyer {
		s.buyAgain(buyer, buy, *o.sale)
		return
	}

	s.check(s.model.bought(buyer, o, s.await(s.call(buyer, buy), "confirmed")))
}

// buyAgain repeats a buy. The device that has made it can return that sale, or find its height deleted.
func (s *sequence) buyAgain(buyer int, buy order, sale intent.ID) {
	d := s.devices[buyer][s.IntN(len(s.devices[buyer]))]

	r := d(buy)
	r.device = d

	if r.ID != sale && s.await(r, "confirmed").ok() {
		s.t.Fatalf("a second buy of the offer for %d: got success, want none but the first", buy.Amount)
	}
}

// buyBack returns the item to its former owner, one of whose old offers another user then tries.
func (s *sequence) buyBack() {
	s.buy(s.model.former, s.offer())

	if old := s.model.ofOwner(); len(old) > 0 {
		s.buy(s.stranger(), s.oneOf(old))
	}
}

// restart restarts a user's devices, and a node.
func (s *sequence) restart() {
	for _, d := range s.devices[s.IntN(sequenceUsers)] {
		s.t.Logf("  what a device sends again: %v", d(order{Do: "restart"}))
	}

	node := s.IntN(len(s.nodes))
	s.halt(node)
	s.startNode(node)
	s.align()
}
