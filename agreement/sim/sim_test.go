package sim_test

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement/sim"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

var size = flag.Int("members", 0, "committees of this size only: 4, 7, 10 or 21")

// TestMain lets the heap grow to five times what is in use, and not to twice: a world is small, and makes garbage all the time.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	os.Exit(m.Run())
}

func sizes() []int {
	if *size > 0 {
		return []int{*size}
	}
	return []int{4, 7, 10, 21}
}

// seedsOf returns the seeds of committees of n members. Larger ones cost more, so they get fewer.
func seedsOf(t *testing.T, n int) (first, seeds uint64) {
	usual := uint64(120)
	if testing.Short() {
		usual = 12
	}

	first, seeds = testseed.Bounds(t, 0, usual)

	return first, max(1, seeds*4/uint64(n))
}

func TestSeeds(t *testing.T) {
	for _, n := range sizes() {
		t.Run(fmt.Sprint("n=", n), func(t *testing.T) {
			t.Parallel()

			first, seeds := seedsOf(t, n)
			if testseed.IsReplay() {
				one(t, first, n)
				return
			}
			many(t, n, first, seeds)
		})
	}
}

// many runs the seeds and tells what they have seen.
func many(t *testing.T, n int, first, seeds uint64) {
	start := time.Now()
	var total sim.Result
	var recoveries []time.Duration
	for i := first; i < first+seeds; i++ {
		r := sim.Run(sim.Generate(i, n))
		if r.Err != nil {
			t.Errorf("seed %d: %v\n\treplay: make sim-agreement N=%d SEED=%d", i, r.Err, n, i)
		}
		// A seed determines the whole run: every effect of every machine.
		b := sim.Run(sim.Generate(i, n))
		if b.Hash != r.Hash || b.Messages != r.Messages || b.Elapsed != r.Elapsed {
			t.Errorf("seed %d, n = %d, run again: got %d messages in %v and hash %x, want %d in %v and %x", i, n, b.Messages, b.Elapsed, b.Hash, r.Messages, r.Elapsed, r.Hash)
		}

		total.Heights += r.Heights
		total.Messages += r.Messages
		total.Evidence += r.Evidence
		total.Decisions += r.Decisions
		total.Discarded += r.Discarded
		total.Restarts += r.Restarts
		total.Epochs += r.Epochs
		total.MaxView = max(total.MaxView, r.MaxView)
		recoveries = append(recoveries, r.Recovery)
	}
	slices.Sort(recoveries)
	t.Logf("%d seeds, %.0f a minute: %d heights settled, %d messages, highest view %d, %d decisions, %d headers dropped, %d changes of the members, %d starts, %d contradictions reported",
		seeds, float64(seeds)/time.Since(start).Minutes(), total.Heights, total.Messages, total.MaxView,
		total.Decisions, total.Discarded, total.Epochs, total.Restarts, total.Evidence)
	t.Logf("two heights after the network healed: half of the seeds within %v, all within %v, virtual", recoveries[len(recoveries)/2].Round(time.Second), recoveries[len(recoveries)-1].Round(time.Second))
}

func one(t *testing.T, seed uint64, n int) {
	s := sim.Generate(seed, n)
	t.Logf("%+v", s)
	r := sim.Run(s)
	t.Logf("%+v", r)
	if r.Err != nil {
		t.Errorf("seed %d: %v", seed, r.Err)
	}
}

// Every trick alone, and all that go together, by as many members as less than a third of the weight allows, in calm and
// in foul weather.
func TestCatalogue(t *testing.T) {
	needs.Time(t)

	tricks := []sim.Trick{sim.AllButMute()}
	for trick := sim.Mute; trick <= sim.Select; trick <<= 1 {
		tricks = append(tricks, trick)
	}

	for _, n := range sizes() {
		t.Run(fmt.Sprint("n=", n), func(t *testing.T) {
			t.Parallel()
			for _, trick := range tricks {
				for i := range testseed.Range(t, 0, 2) {
					s := sim.TrickScenario(i, n, trick)
					if r := sim.Run(s); r.Err != nil {
						t.Errorf("seed %d, %v: %v", i, trick, r.Err)
					}
				}
			}
		})
	}
}

// Byzantine members of a third of the weight are one too many: the simulator must be able to tell.
func TestAThirdIsTooMuch(t *testing.T) {
	t.Parallel()
	for i := range uint64(2000) {
		s := sim.Generate(i, 4)
		s.Weights, s.Skew, s.DiskLoss = []uint16{1, 1, 1, 1}, make([]time.Duration, 4), make([]bool, 4)
		for m := range s.Tricks {
			s.Tricks[m] = 0
			if m < 2 {
				s.Tricks[m] = sim.DoubleVote | sim.SplitProposal
			}
		}

		if r := sim.Run(s); r.Err != nil {
			t.Logf("found with seed %d: %v", i, r.Err)
			return
		}
	}
	t.Error("two traitors of four: got no broken promise in 2000 seeds, want one")
}

// Every header changes the members while every trick is played, and members die at every write: votes of an old epoch do
// not count in the next, and no change of members breaks a promise.
func TestMembersChangeAmidTheCatalogue(t *testing.T) {
	needs.Time(t)

	tricks := []sim.Trick{sim.AllButMute()}
	for trick := sim.Mute; trick <= sim.Select; trick <<= 1 {
		tricks = append(tricks, trick)
	}

	for _, n := range sizes() {
		t.Run(fmt.Sprint("n=", n), func(t *testing.T) {
			t.Parallel()
			epochs := uint32(0)
			for _, trick := range tricks {
				for i := range testseed.Range(t, 0, 2) {
					s := sim.TrickScenario(i, n, trick)
					s.Changes, s.CrashOnSave, s.Drops = 1, 0.05, 0.2
					r := sim.Run(s)
					if r.Err != nil {
						t.Errorf("seed %d, %v: %v", i, trick, r.Err)
					}
					epochs += r.Epochs
				}
			}

			if epochs == 0 && testseed.Includes(t, 0, 2) {
				t.Error("got 0 epochs that ended, want one or more")
			}
			t.Logf("%d changes of the members", epochs)
		})
	}
}
