// Package totals adds up the settled payments and sales of a wallet's history, per key and mint, and its income
// from fees and rewards.
//
// Sums are integers of any size, so they are exact. [Read] returns no totals unless the node's history is whole.
package totals

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A Grouping chooses the key under which an entry of a history counts.
type Grouping string

const (
	// ByCounterparty groups by the other wallet.
	ByCounterparty Grouping = "counterparty"
	// BySigner groups by the key that has signed the payment or the buy: the payer's own, or one of its session keys.
	BySigner Grouping = "signer"
)

// refundMemo matches both forms of the memo of a refund (docs/spec/request.md).
var refundMemo = regexp.MustCompile(`^refund [a-z2-7]{40}([a-z2-7]{12}| [0-9a-f]{16})$`)

// Sums are totals of one mint, in base units. None is negative, and no amount is in two of them.
type Sums struct {
	// Count is the number of payments, refunds and sales. One with several shares counts once.
	Count uint64

	Received, Paid               big.Int
	RefundsReceived, RefundsPaid big.Int
	// Fees are those that the wallet has paid, also for its refunds.
	Fees big.Int
	// SharesReceived has commissions and royalties. SharesPaid has the shares of the wallet's payments, but not those of
	// its sales, which it has never received.
	SharesReceived, SharesPaid big.Int

	// lastID is the intent of the entry that was added last. The entries of one intent follow each other.
	lastID intent.ID
}

// Net returns by how much the sums have changed the wallet's balance.
func (s *Sums) Net() *big.Int {
	net := new(big.Int).Add(&s.Received, &s.RefundsReceived)
	net.Add(net, &s.SharesReceived)

	return net.Sub(net, &s.Paid).Sub(net, &s.RefundsPaid).Sub(net, &s.SharesPaid).Sub(net, &s.Fees)
}

func (s *Sums) add(x *client.Happening) {
	isRefund := x.Kind == string(intent.Pay) && refundMemo.MatchString(x.Memo)
	isInward := x.Direction == client.Inward

	var sum *big.Int

	switch {
	case x.Leg == wire.ShareLeg && isInward:
		sum = &s.SharesReceived
	case x.Leg == wire.ShareLeg:
		sum = &s.SharesPaid
	case isRefund && isInward:
		sum = &s.RefundsReceived
	case isRefund:
		sum = &s.RefundsPaid
	case isInward:
		sum = &s.Received
	default:
		sum = &s.Paid
	}

	s.count(x.ID)

	sum.Add(sum, new(big.Int).SetUint64(*x.Amount))

	if x.Fee != nil {
		s.Fees.Add(&s.Fees, new(big.Int).SetUint64(*x.Fee))
	}
}

// count counts the intent of an entry, unless the entry before was of the same intent.
func (s *Sums) count(id *intent.ID) {
	if id == nil || *id != s.lastID {
		s.Count++
	}

	if id != nil {
		s.lastID = *id
	}
}

// A Group is what one line of totals is about.
type Group struct {
	// Key is nil in the totals of all keys.
	Key  *intent.Key
	Mint intent.Key
	*Sums
}

// Totals are the sums of a wallet's history.
type Totals struct {
	// HasUnsettled reports whether the node also lists payments or sales that have not settled. They are not counted.
	HasUnsettled bool
	// LacksFees reports whether the wallet is the fee owner, and the node is too old to list its fees.
	LacksFees bool

	wallet intent.Key
	by     Grouping
	// ofKeys has the sums by key and mint, and ofMints by mint alone.
	ofKeys  map[intent.Key]sumsByMint
	ofMints sumsByMint
	income  map[intent.Key]*Income
}

type sumsByMint map[intent.Key]*Sums

func (m sumsByMint) add(x *client.Happening) {
	if m[*x.Mint] == nil {
		m[*x.Mint] = new(Sums)
	}

	m[*x.Mint].add(x)
}

func (m sumsByMint) groups(key *intent.Key) (list []Group) {
	for _, mint := range sortedKeys(m) {
		list = append(list, Group{Key: key, Mint: mint, Sums: m[mint]})
	}

	return list
}

func sortedKeys[V any](m map[intent.Key]V) []intent.Key {
	return slices.SortedFunc(maps.Keys(m), func(a, b intent.Key) int { return bytes.Compare(a[:], b[:]) })
}

// PerKey returns the totals of each key and mint, in the order of their bytes.
func (t *Totals) PerKey() (list []Group) {
	for _, key := range sortedKeys(t.ofKeys) {
		list = append(list, t.ofKeys[key].groups(&key)...)
	}

	return list
}

// PerMint returns the totals of all keys, for each mint.
func (t *Totals) PerMint() []Group { return t.ofMints.groups(nil) }

// isTransfer reports whether an entry is of a payment or a sale. Events of the vault have no counterparty.
func isTransfer(x client.Happening) bool {
	return x.Kind == string(intent.Pay) || x.Kind == string(intent.Buy)
}

// add counts a settled entry.
func (t *Totals) add(x *client.Happening) error {
	if x.Event == wire.FeesEvent || x.Event == wire.LandingEvent {
		return t.addIncome(x)
	}

	if x.Event != "" || (x.Kind != "" && !isTransfer(*x)) {
		return nil
	}

	if !isComplete(x) {
		return fmt.Errorf("%w: it lacks details of an intent in height %d", ErrNotWhole, x.Height)
	}

	key := t.keyOf(x)
	if t.ofKeys[key] == nil {
		t.ofKeys[key] = sumsByMint{}
	}

	t.ofKeys[key].add(x)
	t.ofMints.add(x)

	return nil
}

// isComplete reports whether an entry has all that totals need. A node that has lost the ask of a sale lists the buy
// without its item, and leaves out the entry of the goods.
func isComplete(x *client.Happening) bool {
	lacksAsk := x.Kind == string(intent.Buy) && x.Item == "" && x.Leg == ""
	hasDirection := x.Direction == client.Inward || x.Direction == client.Outward

	return hasDirection && !lacksAsk && x.Mint != nil && x.Amount != nil && x.Counterparty != nil
}

func (t *Totals) keyOf(x *client.Happening) intent.Key {
	if t.by == ByCounterparty {
		return *x.Counterparty
	}

	payer := x.Counterparty
	if isGoods := x.Leg == wire.GoodsLeg; (x.Direction == client.Outward) != isGoods { // Goods go to the payer.
		payer = &t.wallet
	}

	return *cmp.Or(x.Signer, payer)
}
