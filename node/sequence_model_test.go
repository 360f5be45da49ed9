package node

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// consent is what the users of a sequence have agreed to. It knows nothing of nonces, pools or heights. Users are
// numbered, each has one session key, and they trade one item.
type consent struct {
	// left is what each user's key may still spend.
	left [sequenceUsers]uint64
	// owner has the item, and former had it before.
	owner, former int
	// offers are all that were ever made.
	offers []*offer
	// moves are the payments and buys that may settle.
	moves map[intent.ID]bool
}

// An offer is open until its seller withdraws it or parts with the item.
type offer struct {
	id     intent.ID
	seller int
	price  uint64
	open   bool
}

// approve grants a limit. While the key has something left, another approval only repeats the first.
func (m *consent) approve(user int, limit uint64) {
	if m.left[user] == 0 {
		m.left[user] = limit
	}
}

func (m *consent) revoke(user int) { m.left[user] = 0 }

// paid checks the end of a payment by a user's key.
func (m *consent) paid(user int, amount uint64, r reply) error {
	if allowed := amount <= m.left[user]; r.ok() != allowed {
		return fmt.Errorf("a key with %d left pays %d: got %v, want success: %v", m.left[user], amount, r, allowed)
	}

	if r.ok() {
		m.left[user] -= amount
		m.moves[r.ID] = true
	}

	return nil
}

func (m *consent) offered(id intent.ID, seller int, price uint64) *offer {
	o := &offer{id: id, seller: seller, price: price, open: true}
	m.offers = append(m.offers, o)

	return o
}

func (m *consent) withdraw(o *offer) { o.open = false }

// bought checks the end of a buy.
func (m *consent) bought(buyer int, o *offer, r reply) error {
	if r.ok() != o.open {
		return fmt.Errorf("a buy of the offer for %d: got %v, want success: %v", o.price, r, o.open)
	}

	if r.ok() {
		for _, other := range m.market() {
			m.withdraw(other)
		}

		m.former = m.owner
		m.owner = buyer
		m.moves[r.ID] = true
	}

	return nil
}

// ofOwner returns all offers that the item's owner has ever made.
func (m *consent) ofOwner() []*offer {
	return slices.DeleteFunc(slices.Clone(m.offers), func(o *offer) bool { return o.seller != m.owner })
}

// market returns the offers that can be bought.
func (m *consent) market() []*offer {
	return slices.DeleteFunc(m.ofOwner(), func(o *offer) bool { return !o.open })
}

// ended checks whether an intent has settled by the end of the sequence.
func (m *consent) ended(id intent.ID, i *intent.Signed, settled bool) error {
	if (i.Kind == intent.Pay || i.Kind == intent.Buy) && settled != m.moves[id] {
		return fmt.Errorf("the %s of %d has settled: got %v, want %v", i.Kind, i.Amount, settled, m.moves[id])
	}

	return nil
}
