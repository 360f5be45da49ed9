package node

import (
	"slices"
	"sync/atomic"

	"github.com/phantom-paradox/paradox/intent"
)

// In these steps one user acts inside another's call. They need virtual time, in which no held request times out.

// An interruption holds one request of a call back: a drawn one, and at the latest the submission of a buy or payment.
type interruption struct {
	requestsLeft  atomic.Int64
	held, resumed chan struct{}
}

// holdIfDue runs before each request of a client reaches its node.
func (s *sequence) holdIfDue(submitted []*intent.Signed) {
	i := s.interruption.Load()
	if i == nil {
		return
	}

	moves := func(x *intent.Signed) bool { return x.Kind == intent.Buy || x.Kind == intent.Pay }
	isDue := i.requestsLeft.Add(-1) < 0 || slices.ContainsFunc(submitted, moves)

	if isDue && s.interruption.CompareAndSwap(i, nil) {
		close(i.held)
		<-i.resumed
	}
}

// interrupt gives an order, and runs act in the middle of it. For the model, act comes first.
func (s *sequence) interrupt(user int, o order, act func()) reply {
	i := &interruption{held: make(chan struct{}), resumed: make(chan struct{})}
	i.requestsLeft.Store(s.Int64N(16))

	d := s.devices[user][0]
	done := make(chan reply, 1)

	s.losing.Store(false)
	s.interruption.Store(i)

	go func() { done <- d(o) }()

	select {
	case <-i.held:
	case r := <-done:
		s.t.Fatalf("user %d, %s: got %v, want a submission first", user, o.Do, r)
	}

	func() {
		defer close(i.resumed)

		act()
	}()

	r := <-done
	r.device = d
	s.note("the interrupted "+o.Do, r)
	s.followDisplaced(r)

	return r
}

// others returns the two users who do not have the item, in a drawn order.
func (s *sequence) others() []int {
	return slices.DeleteFunc(s.Perm(sequenceUsers), func(user int) bool { return user == s.model.owner })
}

// interruptClosing lets the best bid fail while its lot is closed. The next one must win, if there is one.
func (s *sequence) interruptClosing() {
	users := s.others()
	best := &bid{bidder: users[0], price: 2, byKey: s.model.left[users[0]] >= 2}
	acts := []func(){func() { s.withdrawBid(best) }}

	if best.byKey {
		acts = append(acts, func() { s.revoke(best.bidder) }, func() { s.pay(best.bidder, s.model.left[best.bidder]-1) })
	}

	s.nextSecond()

	bids := s.lotWith([]*bid{best, {bidder: users[1], price: 1}}[:1+s.IntN(2)]...)
	r := s.interrupt(s.model.owner, order{Do: "close", Link: best.lot, Bids: linksOf(bids)}, acts[s.IntN(len(acts))])

	s.checkClosing(r, bids)
}

// interruptBuy lets a rival buy first, the seller cancel an offer or change a price, or the hoarder replay.
func (s *sequence) interruptBuy() {
	users := s.others()
	o := s.oneOf(s.model.market())

	hasReplayed := false
	replay := func() {
		s.replay()

		hasReplayed = true
	}
	acts := []func(){s.cancel, s.changePrice, replay, func() { s.buy(users[1], s.oneOf(s.model.market())) }}

	r := s.interrupt(users[0], order{Do: "buy", ID: o.id, Amount: o.price}, acts[s.IntN(len(acts))])
	if hasReplayed && r.Code == intent.NonceUsed { // An intent that was once refused has taken the nonce.
		s.buy(users[0], o)
		return
	}

	s.check(s.model.bought(users[0], o, s.await(r, "confirmed")))
}

// interruptPayment revokes a key while it pays.
func (s *sequence) interruptPayment() {
	user := s.player()
	if s.model.left[user] == 0 {
		s.open(user, 1)
	}

	r := s.interrupt(user, order{Do: "pay", Amount: 1}, func() { s.revokeBackdated(user) })
	s.check(s.model.paid(user, 1, s.await(r, "confirmed")))
}
