package ledger

import (
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// takeTurns returns the standing candidates in the order in which they get room in a full batch (docs/spec/batch.md): one per
// wallet, in the pool's order, then the second of each, and so on. Candidates that their own wallet covers go before those that need
// incoming money or items. The latter cost nothing to make, and fail if the intents that fund them find no room.
// If covered is nil, all count as covered.
func (s *selector) takeTurns(standing []int32, covered []bool) []int32 {
	type place struct {
		borrowed bool
		turn     int
		n        int32
	}

	turns := [2][]int{make([]int, len(s.keys)), make([]int, len(s.keys))}
	places := make([]place, len(standing))
	for k, n := range standing {
		p := place{borrowed: covered != nil && !covered[n], n: n}
		if s.intents[n].Kind != intent.Ask { // it goes with its buy
			of := turns[0]
			if p.borrowed {
				of = turns[1]
			}
			p.turn = of[s.lookups[n].from]
			of[s.lookups[n].from]++
		}
		places[k] = p
	}

	slices.SortStableFunc(places, func(a, b place) int {
		if a.borrowed != b.borrowed {
			if a.borrowed {
				return 1
			}
			return -1
		}
		return cmp.Compare(a.turn, b.turn)
	})
	out := make([]int32, len(places))
	for k, p := range places {
		out[k] = p.n
	}
	return out
}
