package netting

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
)

// errNoPairs means that flows do not say who owes whom.
var errNoPairs = errors.New("a set-off needs the sums by debtor and creditor, of at most 1048575 pairs")

// SetOff returns the largest part of the flows that can be paid if no wallet pays more than it receives
// plus its funds. A wallet that funds lacks has none. The result is exact, and depends only on the names
// and sums, not on the order in which they were added. The flows must keep their pairs.
//
// What stays open is a flow of minimum cost: each unit that a pair leaves unpaid costs one, and each
// wallet must leave at least as much unpaid, less what is not paid to it, as it lacks.
func (f *Flows) SetOff(funds map[string]Int128) (*Flows, error) {
	if f.pairs == nil || len(f.pairs) >= MaxPairs {
		return nil, errNoPairs
	}

	names := slices.SortedFunc(slices.Values(f.names), strings.Compare)
	rank := make([]uint32, len(names))

	for k, name := range names {
		rank[f.number[name]] = uint32(k)
	}

	owed := make(map[uint64]Int128, len(f.pairs))
	for pair, sum := range f.pairs {
		owed[pairOf(rank[pair>>32], rank[uint32(pair)])] = sum
	}

	pairs := slices.SortedFunc(maps.Keys(owed), cmp.Compare)
	g := f.unpaidGraph(names, funds, pairs, owed)
	g.solve()

	paid := NewFlows(f.Asset, true)

	for k, pair := range pairs {
		if amount := g.capacityLeft(k); amount.Sign() > 0 {
			paid.AddSum(names[pair>>32], names[uint32(pair)], amount)
		}
	}

	return paid, nil
}

// unpaidGraph returns the graph of the names and pairs, whose flow is what stays open.
func (f *Flows) unpaidGraph(
	names []string, funds map[string]Int128, pairs []uint64, owed map[uint64]Int128,
) *costGraph {
	edges := make([]flowEdge, len(pairs))
	for k, pair := range pairs {
		edges[k] = flowEdge{from: int32(pair >> 32), to: int32(pair), capacity: owed[pair]}
	}

	lacks := make([]Int128, len(names))

	for k, name := range names {
		n := f.number[name]
		lacks[k] = f.out[n].Sub(f.in[n])

		if funds[name].Sign() > 0 {
			lacks[k] = lacks[k].Sub(smaller(funds[name], f.out[n])) // More is of no use, and could overflow.
		}
	}

	return newCostGraph(lacks, edges)
}

func smaller(a, b Int128) Int128 {
	if a.Cmp(b) < 0 {
		return a
	}

	return b
}
