package node

import (
	"fmt"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// consent is what the users of a sequence have agreed to. It knows nothing of nonces, pools or heights. Users are
// numbered, each has one session key, and they trade one item.
type consent struct {
	// left is what each user's key may still spend.
	left [sequenceUsers]uint64
	// hasLastingSessions is set for the users whose sessions outlast the run.
	hasLastingSessions [sequenceUsers]bool
	// owner has the item, and former had it before.
	owner, former int
	// offers are all that were ever made.
	offers []*offer
	// bids are all that were ever made.
	bids []*bid
	// moves are the payments and buys that may settle, and the asks of the bids that may.
	moves map[intent.ID]bool
	// lost are the payments that were refused or got no answer, and whose success no device has reported yet.
	lost map[intent.ID]bool
}

// An offer is open until its seller withdraws it or parts with the item.
type offer struct {
	id     intent.ID
	seller int
	price  uint64
	open   bool
	// device is the number of the seller's device that has signed it.
	device int
	// isLasting is set if it outlasts the run.
	isLasting bool
	// sale is the buy that has taken it, or nil, and buyer is the user who has signed that.
	sale  *intent.ID
	buyer int
}

// age ends what lasts about an hour at most.
func (m *consent) age() {
	for _, o := range m.offers {
		o.open = o.open && o.isLasting
	}

	for _, b := range m.bids {
		b.open = false
	}

	for user, lasts := range m.hasLastingSessions {
		if !lasts {
			m.revoke(user)
		}
	}
}

// approve grants a limit. While the key has something left, another approval only repeats the first.
func (m *consent) approve(user int, limit uint64) {
	if m.left[user] == 0 {
		m.left[user] = limit
	}
}

func (m *consent) revoke(user int) {
	m.left[user] = 0
	m.withdrawBids(user, true)
}

// spend counts what a key has paid. A session that is used up has ended.
func (m *consent) spend(user int, amount uint64) {
	m.left[user] -= amount
	if m.left[user] == 0 {
		m.revoke(user)
	}
}

// paid checks the end of a payment by a user's key.
func (m *consent) paid(user int, amount uint64, r reply) error {
	if r.ok() && m.lost[r.ID] {
		delete(m.lost, r.ID)

		if m.moves[r.ID] { // The call is its retry, and the hoarder was faster.
			return nil
		}
	}

	return m.charge(user, amount, r)
}

// charge checks the end of a payment that has not been counted yet.
func (m *consent) charge(user int, amount uint64, r reply) error {
	if allowed := amount <= m.left[user]; r.ok() != allowed {
		return fmt.Errorf("a key with %d left pays %d: got %v, want success: %v", m.left[user], amount, r, allowed)
	}

	if r.ok() {
		m.spend(user, amount)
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

// displaced checks an intent that a device has cancelled to free its nonces. Just its own open offers come back.
func (m *consent) displaced(d displaced, device int) error {
	o := &offer{}
	if at := slices.IndexFunc(m.offers, func(o *offer) bool { return o.id == d.ID }); at >= 0 {
		o = m.offers[at]
	}

	o.open = o.open && o.device == device
	if got := d.Successor != nil; got != o.open {
		return fmt.Errorf("the offer for %d is made again: got %v, want %v", o.price, got, o.open)
	}

	if o.open {
		o.id = *d.Successor
	}

	return nil
}

// bought checks the end of a buy.
func (m *consent) bought(buyer int, o *offer, r reply) error {
	if r.ok() != o.open {
		return fmt.Errorf("a buy of the offer for %d: got %v, want success: %v", o.price, r, o.open)
	}

	if r.ok() {
		o.sale = &r.ID
		o.buyer = buyer
		m.handOver(buyer, r.ID)
	}

	return nil
}

// handOver ends all offers and bids with a sale.
func (m *consent) handOver(buyer int, sale intent.ID) {
	for _, o := range m.market() {
		m.withdraw(o)
	}

	for _, b := range m.bids {
		b.open = false
	}

	m.former = m.owner
	m.owner = buyer
	m.moves[sale] = true
}

// A bid is open until its key withdraws one, the session of that key ends, or the item is sold.
type bid struct {
	link, lot        string
	bidder, seller   int
	price            uint64
	byKey, open, won bool

	// signed is the content of the link, and device is the number of the bidder's device that has signed it.
	signed *client.Bid
	device int
}

// beyondMeans is a price that no user can pay.
const beyondMeans = 5_000_000

func (m *consent) withdrawBids(user int, byKey bool) {
	for _, b := range m.bids {
		b.open = b.open && (b.bidder != user || b.byKey != byKey)
	}
}

// closed checks the end of a closing with some bids. A repeated one reports the first one's sale.
func (m *consent) closed(bids []*bid, r reply) error {
	best := &bid{}

	for _, b := range bids {
		covered := b.price < beyondMeans && (!b.byKey || b.price <= m.left[b.bidder])
		if b.won || (b.open && covered && b.price > best.price) {
			best = b
		}
	}

	if r.Link != best.link || (best.won && !m.moves[r.ID]) {
		return fmt.Errorf("the closing: got %v with the winner %q, want %q", r, r.Link, best.link)
	}

	if best.open {
		best.won = true
		m.handOver(best.bidder, r.ID)

		if best.byKey {
			m.spend(best.bidder, best.price)
		}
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
	agreed := m.moves[id] || (i.Ask != nil && m.moves[*i.Ask])
	if (i.Kind == intent.Pay || i.Kind == intent.Buy) && settled != agreed {
		return fmt.Errorf("the %s of %d has settled: got %v, want %v", i.Kind, i.Amount, settled, agreed)
	}

	return nil
}
