package netting

import (
	"maps"
	"math/bits"
	"slices"
)

// The methods of this file serve a caller that adds up a long list in one pass. It learns only on the way how many
// decimal places the amounts have, and whether it needs the sums by pair.

// Names returns the wallets in the order in which they were first added. The caller must not change the list.
func (f *Flows) Names() []string { return f.names }

// Has reports whether a wallet pays or is paid.
func (f *Flows) Has(wallet string) bool {
	_, isKnown := f.number[wallet]
	return isKnown
}

// KeepsPairs reports whether the flows keep the sums by payer and payee.
func (f *Flows) KeepsPairs() bool { return f.pairs != nil }

// KeepPairs makes the flows keep the sums by payer and payee from now on.
func (f *Flows) KeepPairs() {
	if f.pairs == nil {
		f.pairs = map[uint64]Int128{}
	}
}

// DropPairs forgets the sums by payer and payee, and keeps no further ones.
func (f *Flows) DropPairs() { f.pairs = nil }

// PairCount returns the number of sums by payer and payee, which is at most [MaxPairs].
func (f *Flows) PairCount() int { return len(f.pairs) }

// Pairs returns the sums by payer and payee, ordered by their indices in [Flows.Names].
func (f *Flows) Pairs() []Transfer {
	sums := make([]Transfer, 0, len(f.pairs))
	for _, pair := range slices.Sorted(maps.Keys(f.pairs)) {
		sums = append(sums, Transfer{From: f.names[pair>>32], To: f.names[uint32(pair)], Amount: f.pairs[pair]})
	}

	return sums
}

// TimesTen adds a decimal place to all sums but Fees. The caller must rule out an overflow of Gross.
func (f *Flows) TimesTen() {
	f.Gross = f.Gross.TimesTen()
	for i := range f.names {
		f.out[i] = f.out[i].TimesTen()
		f.in[i] = f.in[i].TimesTen()
	}

	for pair, sum := range f.pairs {
		f.pairs[pair] = sum.TimesTen()
	}
}

// TimesTen returns ten times an amount that is not negative.
func (a Int128) TimesTen() Int128 {
	carry, lo := bits.Mul64(a.Lo, 10)
	return Int128{Hi: a.Hi*10 + int64(carry), Lo: lo} //nolint:gosec // The carry is less than ten.
}
