package netting

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// MaxPairs is how many (from, to) pairs Flows tells apart, for the picture. What comes after counts in every sum, and is
// drawn as flows between unnamed wallets.
const MaxPairs = 1 << 20

// Flows are the payments of one mint by payer and payee: the data of a picture and the totals of a list of obligations.
type Flows struct {
	Asset    string
	Payments int // those between different wallets
	Gross    Int128
	// Deliveries counts the sales whose goods are this mint. Their prices are payments in another one.
	Deliveries int

	// FeeAccount has received the Fees, which are a part of Gross. It is empty if there are none.
	FeeAccount string
	Fees       Int128
	// isFeeAccountParty is set if the fee account also pays, or is paid something other than fees.
	isFeeAccountParty bool

	number  map[string]uint32
	names   []string
	out, in []Int128
	pairs   map[uint64]Int128 // nil: not kept
}

// NewFlows returns empty flows. With pairs they also keep the sums by payer and payee.
func NewFlows(asset string, pairs bool) *Flows {
	f := &Flows{Asset: asset, number: map[string]uint32{}}
	if pairs {
		f.pairs = map[uint64]Int128{}
	}
	return f
}

func (f *Flows) wallet(name string) uint32 {
	if n, ok := f.number[name]; ok {
		return n
	}
	s := strings.Clone(name) // The name may be a part of a long line.
	n := uint32(len(f.names))
	f.number[s] = n
	f.names = append(f.names, s)
	f.out, f.in = append(f.out, Int128{}), append(f.in, Int128{})
	return n
}

// Add adds one payment. One that a wallet makes to itself is submitted volume and moves nothing.
func (f *Flows) Add(from, to string, amount uint64) { f.AddSum(from, to, FromUint64(amount)) }

// AddShare adds a share of a payment or a sale, which is owed but is not a payment of its own.
func (f *Flows) AddShare(from, to string, amount uint64) {
	payments := f.Payments

	f.Add(from, to, amount)
	f.Payments = payments
}

// AddDelivery adds the tokens that a seller delivers, which are owed but are not a payment.
func (f *Flows) AddDelivery(from, to string, amount uint64) {
	f.AddShare(from, to, amount)
	f.Deliveries++
}

// AddFee adds the fee of a payment, which is owed but is not a payment of its own. All fees go to one account.
func (f *Flows) AddFee(from, account string, amount uint64) {
	_, isKnown := f.number[account]
	isParty := f.isFeeAccountParty || (isKnown && f.FeeAccount == "")
	payments := f.Payments

	f.Add(from, account, amount)
	f.Payments, f.isFeeAccountParty = payments, isParty
	f.FeeAccount, f.Fees = account, f.Fees.Add(FromUint64(amount))
}

// AddSum is Add for any amount. It returns the indices of the two wallets in [Flows.Names].
func (f *Flows) AddSum(from, to string, amount Int128) (a, b uint32) {
	a, b = f.wallet(from), f.wallet(to)
	f.Gross = f.Gross.Add(amount)
	f.out[a] = f.out[a].Add(amount)
	f.in[b] = f.in[b].Add(amount)
	if a != b {
		f.Payments++
	}
	if f.FeeAccount != "" && (from == f.FeeAccount || to == f.FeeAccount) {
		f.isFeeAccountParty = true
	}
	if f.pairs != nil {
		f.AddToPair(a, b, amount)
	}
	return a, b
}

// AddToPair adds to the sum of a pair alone, for a payment that was added before [Flows.KeepPairs]. from and to are
// the indices that [Flows.AddSum] has returned.
func (f *Flows) AddToPair(from, to uint32, amount Int128) {
	pair := pairOf(from, to)
	if sum, ok := f.pairs[pair]; ok || len(f.pairs) < MaxPairs {
		f.pairs[pair] = sum.Add(amount)
	}
}

// FlowsOf are the flows of an outcome in one mint: prices and fungible deliveries, fees too. Gross is the sum of these
// legs, of accepted moves only.
func FlowsOf(c *Case, o *Outcome, asset string) *Flows {
	f := NewFlows(asset, true)
	for _, m := range c.AcceptedMoves(o) {
		if proceeds, _ := m.proceeds(); m.Asset == asset && proceeds > 0 {
			f.Add(m.From, m.To, proceeds)
		}
		for _, s := range m.Shares {
			if m.Asset == asset && s.Amount > 0 {
				f.AddShare(m.From, s.To, s.Amount)
			}
		}
		if m.Asset == asset && m.Fee > 0 {
			f.AddFee(m.From, c.FeeAccount, m.Fee)
		}
		if m.Kind == Sale && m.Item == asset && m.Quantity > 0 {
			f.Add(m.To, m.From, m.Quantity)
		}
	}
	return f
}

// Wallets is the number of wallets that pay or are paid. An account that only receives fees is not one.
func (f *Flows) Wallets() int {
	if f.FeeAccount != "" && !f.isFeeAccountParty {
		return len(f.names) - 1
	}

	return len(f.names)
}

// A Position has the gross amounts that one wallet pays and receives.
type Position struct {
	Wallet  string
	Out, In Int128
}

// Net returns the wallet's net gain, which is negative if it pays.
func (p Position) Net() Int128 { return p.In.Sub(p.Out) }

// Positions are all wallets, those with the largest turnover first.
func (f *Flows) Positions() []Position {
	out := make([]Position, len(f.names))
	for i, name := range f.names {
		out[i] = Position{name, f.out[i], f.in[i]}
	}
	slices.SortFunc(out, func(a, b Position) int {
		return cmp.Or(b.Out.Add(b.In).Cmp(a.Out.Add(a.In)), strings.Compare(a.Wallet, b.Wallet))
	})
	return out
}

// Between returns the amount that one wallet paid to another, if pairs are kept.
func (f *Flows) Between(from, to string) Int128 {
	a, ok := f.number[from]
	b, ok2 := f.number[to]
	if !ok || !ok2 {
		return Int128{}
	}
	return f.pairs[pairOf(a, b)]
}

// Net is the internal debt that is left: the sum of the positive net positions.
func (f *Flows) Net() Int128 {
	var sum Int128
	for i := range f.names {
		if net := f.in[i].Sub(f.out[i]); net.Sign() > 0 {
			sum = sum.Add(net)
		}
	}
	return sum
}

// Netted returns what the flows owe, and what has to move.
func (f *Flows) Netted() Netted { return Netted{Owed: f.Gross, Moved: f.Net()} }

// Saving is 1 - net/gross with six decimals, rounded down; 0 of nothing.
func (f *Flows) Saving() string {
	const million = 1_000_000
	parts := f.Netted().savedOf(million)
	return fmt.Sprintf("%d.%06d", parts/million, parts%million)
}

// A Transfer is a payment that settles a part of two net positions.
type Transfer struct {
	From, To string
	Amount   Int128
}

// Transfers returns payments that settle all net positions. They add up to Net, and there are
// fewer of them than wallets. The largest debtor pays the largest creditor first.
func (f *Flows) Transfers() []Transfer {
	type position struct {
		name string
		open Int128
	}
	var payers, payees []position
	for i, name := range f.names {
		if net := f.in[i].Sub(f.out[i]); net.Sign() > 0 {
			payees = append(payees, position{name, net})
		} else if net.Sign() < 0 {
			payers = append(payers, position{name, net.Neg()})
		}
	}

	largestFirst := func(a, b position) int { return cmp.Or(b.open.Cmp(a.open), strings.Compare(a.name, b.name)) }
	slices.SortFunc(payers, largestFirst)
	slices.SortFunc(payees, largestFirst)

	var out []Transfer
	for len(payers) > 0 && len(payees) > 0 {
		from, to := &payers[0], &payees[0]
		amount := from.open
		if to.open.Cmp(amount) < 0 {
			amount = to.open
		}
		out = append(out, Transfer{from.name, to.name, amount})

		if from.open = from.open.Sub(amount); from.open.Sign() == 0 {
			payers = payers[1:]
		}
		if to.open = to.open.Sub(amount); to.open.Sign() == 0 {
			payees = payees[1:]
		}
	}
	return out
}
