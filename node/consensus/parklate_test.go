package consensus

import (
	"math"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestADryRunThatOutlastsItsRoundParksButDropsNothing(t *testing.T) {
	s := newSlicer(t, 4)
	confirmed := s.confirm(1)
	doomed := s.payment(2)
	unfunded := s.take(s.pay(s.poor, s.rich, 500))

	var (
		awake int
		err   error
	)

	s.do(func() {
		s.Pool.Release(1) // as if the intent had reached the pool after its slice
		s.upkeep.unheard.Store(&dryRunVerdicts{version: s.Pool.Version(), pending: []ledger.Skipped{
			{ID: confirmed, Code: intent.NonceUsed, RestsFrom: 1},
			{ID: doomed, Code: intent.NonceUsed, Permanent: true},
			{ID: unfunded, Code: intent.Uncovered, Unfunded: true, RecheckAt: math.MaxInt64},
		}})

		err = s.upkeep.parkLate(s.machine.Status())
		_, awake = s.Pool.Sample(math.MaxInt64, 1)
	})
	s.must(err)

	e, _ := s.Pool.Get(confirmed)
	s.want("the intent of the slice counts as confirmed", e.Confirmed, true)
	s.want("the intent with a final verdict stays", s.Pool.Known(doomed), true)
	s.want("the unfunded wallet is parked", awake == 1, true)
}
