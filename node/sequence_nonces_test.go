package node

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// lastEighth is how many nonces a key has left when its intents begin to close heights early.
const lastEighth = ledger.NonceWindow / 8

// useNonces settles payments of a user, without a client, until only so many nonces of its window are free.
func (s *sequence) useNonces(user, left int) {
	s.settle()

	// A device may have sent an ask to the other node, and the first one names the free nonces.
	s.wait("the first node has the user's asks", func() bool {
		return !slices.ContainsFunc(s.lastNode().pool.All(), func(e mempool.Entry) bool {
			isOpen := e.Signed.Kind == intent.Ask && e.Signed.Expires > time.Now().Unix()

			return isOpen && e.Signed.From == publicOf(walletKey(user)) && !s.nodes[0].pool.Known(e.ID)
		})
	})

	key := walletKey(user)
	_, free := s.nonces(user, key)

	var ids []intent.ID

	for group := range slices.Chunk(free[:max(0, len(free)-left)], intent.MaxListLen) {
		var list []*intent.Signed
		for _, nonce := range group {
			list = append(list, s.signRaw(user, key, s.smallPayment(nonce)))
		}

		ids = append(ids, s.take(0, list...)...)
	}

	s.wait("the payments have left the pool", func() bool { return !slices.ContainsFunc(ids, s.nodes[0].pool.Known) })
	s.settled(ids)
}

// spend makes a covered payment with a user's own key, which must always go through.
func (s *sequence) spend(user int) {
	s.model.moves[s.must(s.await(s.call(user, order{Do: "spend", Amount: 1}), "settled")).ID] = true
}

// crowd brings the item's owner to the end of its nonces while an offer rests. It then revokes its key, and pays.
func (s *sequence) crowd() {
	user := s.model.owner

	s.open(user, 1)
	s.offer()
	s.losing.Store(false)

	if left := []int{0, 0, 1, s.IntN(lastEighth)}[s.IntN(4)]; left > 0 {
		s.useNonces(user, left)

		r := s.must(s.devices[user][0](order{Do: "spend", Amount: 1}))
		if len(r.Displaced) > 0 {
			s.t.Fatalf("with %d free nonces: got the reports %v, want none", left, r.Displaced)
		}

		s.model.moves[r.ID] = true
		s.settled([]intent.ID{r.ID})
	}

	s.useNonces(user, 0)

	if s.IntN(2) == 0 {
		s.revoke(user)
	}

	s.spend(user)
}

// followDisplaced tells the model what a device has cancelled to free its nonces.
func (s *sequence) followDisplaced(r reply) {
	for _, d := range r.Displaced {
		s.check(s.model.displaced(d, r.deviceNumber))

		if d.Successor != nil {
			s.spread(*d.Successor)
		}
	}
}

// spread waits until all nodes have an ask.
func (s *sequence) spread(ask intent.ID) {
	for _, n := range s.nodes {
		s.wait("the node has the ask", func() bool { return n == nil || n.pool.Known(ask) })
	}
}
