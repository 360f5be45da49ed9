package chainsim_test

import (
	"flag"
	"io"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/chainsim"
)

// defaultSeeds is the number of seeds that reach every situation.
const defaultSeeds = 250

// gatedSeeds is the number of seeds from which a share of them is more than chance.
const gatedSeeds = 1000

var maxFailed = flag.Int("failures", 1, "the number of failed seeds after which the simulator stops")

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSeeds(t *testing.T) {
	usual := uint64(defaultSeeds)
	if testing.Short() {
		usual = 25
	}

	first, seeds := testseed.Bounds(t, 0, usual)

	if testseed.IsReplay() {
		if r := chainsim.Run(t.Context(), first, t.Output()); r.Err != nil {
			t.Errorf("seed %d: %v", first, r.Err)
		}

		return
	}

	defer debug.SetGCPercent(debug.SetGCPercent(1000)) // A run is small, and makes garbage all the time.

	var (
		next    atomic.Uint64
		workers sync.WaitGroup
		mu      sync.Mutex
		failed  int
	)

	reached := map[string]int{}
	count := func(seed uint64, r chainsim.Result) {
		mu.Lock()
		defer mu.Unlock()

		for what := range r.Reached {
			reached[what]++
		}

		if r.Err == nil {
			return
		}

		t.Errorf("seed %d: %v\nreplay: make sim-chain SEED=%d", seed, r.Err, seed)

		if failed++; failed >= *maxFailed {
			next.Store(seeds)
		}
	}

	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < seeds; i = next.Add(1) - 1 {
				count(first+i, chainsim.Run(t.Context(), first+i, nil))
			}
		})
	}

	workers.Wait()

	for _, what := range chainsim.Situations() {
		t.Logf("%6d seeds: %s", reached[what], what)

		if reached[what] == 0 && failed == 0 && seeds >= defaultSeeds && first == 0 {
			t.Errorf("%s: got no seed that reaches it, want some", what)
		}
	}

	for _, what := range chainsim.Premises() {
		t.Logf("%6d seeds: %s", reached[what], what)

		least := int(seeds) * chainsim.LeastPercent / 100
		if reached[what] < least && failed == 0 && seeds >= gatedSeeds && first == 0 {
			t.Errorf("%s: got %d seeds in which this premise holds, want %d or more", what, reached[what], least)
		}
	}
}

// In this seed, the watcher verifies the settled event in the last slot of its limit.
func TestASettlerHasTimeToEndAHeightAfterALateWatcher(t *testing.T) {
	if r := chainsim.Run(t.Context(), 1799101338, nil); r.Err != nil {
		t.Errorf("got %v, want no error", r.Err)
	}
}

func TestASeedReplaysItsRunExactly(t *testing.T) {
	needs.Time(t)

	for seed := range testseed.Range(t, 0, 10) {
		first := chainsim.Run(t.Context(), seed, nil)
		if again := chainsim.Run(t.Context(), seed, io.Discard); again.Trace != first.Trace {
			t.Errorf("seed %d, run again with its story: got the trace %x, want %x", seed, again.Trace, first.Trace)
		}
	}
}
