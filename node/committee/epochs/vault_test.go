package epochs

import (
	"math/rand/v2"
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
)

// A log is a Vault in memory.
type log []ledger.Event

func (l log) Head() (cut ledger.Cut, slot uint64) { return ledger.Cut{Number: uint64(len(l))}, 0 }

func (l log) Events(after, to uint64) ([]ledger.Event, error) { return l[after:to], nil }

func TestBisectionFindsEachChange(t *testing.T) {
	for seed := range testseed.Range(t, 0, 200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		settleOneIn := 1 + rng.IntN(3*pageEvents)

		var (
			events log
			want   []uint64
		)

		for n := range rng.Uint64N(1000) {
			e := ledger.Event{Number: n + 1, Tag: ledger.EventDeposit}

			if rng.IntN(settleOneIn) == 0 {
				if rng.IntN(4) == 0 {
					want = append(want, e.Number)
				}

				e.Tag = ledger.EventSettled
				e.Epoch = uint32(len(want))
			}

			events = append(events, e)
		}

		for i, number := range want {
			if got, err := firstOfEpoch(events, uint32(i+1)); err != nil || got.Number != number {
				t.Fatalf("seed %d, epoch %d: got %+v, %v, want event %d", seed, i+1, got, err, number)
			}
		}

		if got, err := firstOfEpoch(events, uint32(len(want)+1)); err == nil {
			t.Fatalf("seed %d, an epoch to come: got %+v, want an error", seed, got)
		}
	}
}
