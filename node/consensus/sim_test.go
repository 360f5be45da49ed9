package consensus_test

import (
	"context"
	"flag"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// defaultSeeds is the number of seeds that reach every situation.
const defaultSeeds = 400

var (
	members   = flag.Int("members", 0, "the size of the committees, from 1 to 21; 0 lets each seed choose")
	maxFailed = flag.Int("failures", 1, "the number of failed seeds after which the simulator stops")
)

func simulate(ctx context.Context, s enginesim.Scenario, story *strings.Builder) enginesim.Result {
	cfg := enginesim.Config{NewStepper: func(
		ctx context.Context, cfg consensus.Config, spawn enginesim.Spawn,
	) (enginesim.Stepper, error) {
		return consensus.NewStepper(ctx, cfg, spawn)
	}}
	if story != nil {
		cfg.Story = story
	}
	return enginesim.Run(ctx, s, cfg)
}

// report runs a failed seed again, and returns how to replay it with the end of its story.
func report(ctx context.Context, s enginesim.Scenario, err error) string {
	const lastLines = 60

	var story strings.Builder
	simulate(ctx, s, &story)

	lines := strings.Split(story.String(), "\n")
	replay := fmt.Sprint("make sim SEED=", s.Seed)
	if *members != 0 {
		replay += fmt.Sprint(" N=", *members)
	}
	return fmt.Sprintf("seed %d: %v\nreplay: %s\n%v\n…\n%s",
		s.Seed, err, replay, &s, strings.Join(lines[max(0, len(lines)-lastLines):], "\n"))
}

// A tally sums the results of seeds.
type tally struct {
	mu      sync.Mutex
	seeds   int
	failed  int
	reached map[string]int // seeds per situation

	slowest     time.Duration
	slowestSeed uint64
}

// add counts a result, and reports whether more seeds should run.
func (t *tally) add(seed uint64, r enginesim.Result) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.seeds++
	if r.Recovery > t.slowest {
		t.slowest, t.slowestSeed = r.Recovery, seed
	}
	if r.Err != nil {
		t.failed++
	}

	for what := range r.Reached {
		t.reached[what]++
	}
	return t.failed < *maxFailed
}

func TestSeeds(t *testing.T) {
	usual := uint64(defaultSeeds)
	if testing.Short() {
		usual = 40
	}

	first, seeds := testseed.Bounds(t, 0, usual)

	if testseed.IsReplay() {
		var story strings.Builder

		r := simulate(t.Context(), enginesim.Generate(first, *members), &story)
		t.Logf("hash %x\n%s", r.Hash[:8], &story)
		if r.Err != nil {
			t.Errorf("seed %d: %v", first, r.Err)
		}
		return
	}

	// A run is small, and makes garbage all the time. The sync.Pool of an opening keeps its whole run alive
	// until the second collection, so without a limit each heap would be several times the last.
	defer debug.SetGCPercent(debug.SetGCPercent(1000))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(768 << 20))

	var (
		next    atomic.Uint64
		workers sync.WaitGroup
	)

	total := &tally{reached: map[string]int{}}
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < seeds; i = next.Add(1) - 1 {
				s := enginesim.Generate(first+i, *members)
				r := simulate(t.Context(), s, nil)
				if !total.add(s.Seed, r) {
					next.Store(seeds)
				}
				if r.Err != nil {
					t.Error(report(t.Context(), s, r.Err))
				}
			}
		})
	}
	workers.Wait()

	t.Logf("%d seeds from %d on, %d failed; the slowest recovery took %v of virtual time (seed %d)",
		total.seeds, first, total.failed, total.slowest.Round(time.Second/10), total.slowestSeed)

	for _, what := range enginesim.RareSituations() {
		t.Logf("%6d seeds: %s", total.reached[what], what)
	}

	for _, what := range enginesim.Situations() {
		t.Logf("%6d seeds: %s", total.reached[what], what)
		if total.reached[what] == 0 && total.seeds >= defaultSeeds && first == 0 && *members == 0 {
			t.Errorf("%s: got no seed that reaches it, want some", what)
		}
	}

	total.checkPremises(t)
}

// checkPremises fails on an invariant that is hardly exercised, if there are enough seeds to tell.
func (t *tally) checkPremises(test *testing.T) {
	const enough = 1000

	least := t.seeds * enginesim.LeastPerMille / 1000

	for _, p := range enginesim.Premises() {
		for _, what := range p.Situations {
			test.Logf("%6d seeds: %s: %s", t.reached[what], p.Invariant, what)

			if t.reached[what] < least && t.seeds >= enough && *members == 0 && testseed.Includes(test, 0, enough) {
				test.Errorf("%s: %s: got %d seeds, want %d or more", p.Invariant, what, t.reached[what], least)
			}
		}
	}
}

func TestASeedReplaysItsRunExactly(t *testing.T) {
	needs.Time(t)

	var hashes []string
	for seed := range testseed.Range(t, 0, 40) {
		s := enginesim.Generate(seed, 0)
		first, again := simulate(t.Context(), s, nil), simulate(t.Context(), s, &strings.Builder{})
		if again.Hash != first.Hash {
			t.Errorf("seed %d, run again with its story: got the hash %x, want %x", seed, again.Hash, first.Hash)
		}
		if slices.Contains(hashes, first.Hash.Hex()) {
			t.Errorf("seed %d: got the hash of an earlier seed, want its own", seed)
		}

		hashes = append(hashes, first.Hash.Hex())
	}
}

// Half of the weight can split a committee. The simulator must be able to show that.
func TestTheSimulatorNoticesTooManyLiars(t *testing.T) {
	needs.Time(t)

	honest := enginesim.Role{Weight: 1}
	liar := enginesim.Role{Weight: 1, Lies: enginesim.FalseStanding} // every liar votes for everything

	for seed := range uint64(20) {
		s := enginesim.Scenario{
			Seed: seed, Nodes: []enginesim.Role{honest, honest, liar, liar}, MaxIntents: 100, Latency: 10 * time.Millisecond,
			Acts: []enginesim.Act{ // the liars decide with one honest member, and then with the other
				{Kind: enginesim.Unpaid, For: 25 * time.Second},
				{Kind: enginesim.Partition, For: 5 * time.Second, Who: 1 << 1},
				{Kind: enginesim.Burst, At: time.Second},
				{Kind: enginesim.Partition, At: 5 * time.Second, For: 20 * time.Second, Who: 1 << 0},
			},
		}
		if r := simulate(t.Context(), s, nil); r.Err != nil && strings.Contains(r.Err.Error(), "another node has decided") {
			return
		}
	}
	t.Error("got no two nodes that decide differently, want some")
}

// Of three members, one loses its disk and another restarts before the commits of a later view are exchanged. The
// restarted one then sees no quorum in its view, and the silent one cannot rejoin before that view has ended.
func TestAMemberRejoinsAlthoughAnotherHasRestartedWithinAView(t *testing.T) {
	for seed := range uint64(12) {
		s := enginesim.Scenario{
			Seed: seed, Nodes: []enginesim.Role{{Weight: 1}, {Weight: 1}, {Weight: 1}},
			MaxIntents: 100, Latency: 400 * time.Millisecond,
			Acts: []enginesim.Act{
				{Kind: enginesim.Blind, For: 3 * time.Second, Who: 1}, // so that view 0 ends without a decision
				{Kind: enginesim.Pay, At: time.Second},
				{Kind: enginesim.Outage, At: 3500*time.Millisecond + time.Duration(seed)*300*time.Millisecond,
					For: 2 * time.Second},
			},
		}
		at := s.Acts[2].At
		s.Acts = append(s.Acts,
			enginesim.Act{Kind: enginesim.Crash, At: at + time.Second, For: time.Second, Who: 1},
			enginesim.Act{Kind: enginesim.LoseDisk, At: at + time.Second, For: time.Second, Who: 2})

		if r := simulate(t.Context(), s, nil); r.Err != nil {
			t.Errorf("an outage from %v on: %v", at, r.Err)
		}
	}
}
