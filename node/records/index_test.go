package records

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/test/meter"
)

// grow writes heights of one size and merges the index after each. It returns some ids of each height.
func (h *home) grow(first, last uint64, size int) (ids []intent.ID) {
	h.tb.Helper()

	for height := first; height <= last; height++ {
		s := newSample(height, size)
		h.write((*sample).withoutRound, s)
		h.must(h.MergeIndex(h.tb.Context()))

		for i := 0; i < size; i += 50 {
			ids = append(ids, s.ids[i])
		}
	}
	return ids
}

// A lookup asks for something that is chosen at random among some intents and heights.
type lookup struct {
	name string
	ask  func(s *Store, id intent.ID, height uint64) error
}

func lookups() []lookup {
	outcome := func(s *Store, id intent.ID, want bool) error {
		if _, ok, err := s.Outcome(id); err != nil || ok != want {
			return errors.Join(fmt.Errorf("got an outcome of %s: %v, want %v", id, ok, want), err)
		}
		return nil
	}

	return []lookup{
		{"settled", func(s *Store, id intent.ID, _ uint64) error { return outcome(s, id, true) }},
		{"unknown", func(s *Store, id intent.ID, _ uint64) error { id[1] ^= 0x55; return outcome(s, id, false) }},
		{"balance", func(s *Store, id intent.ID, height uint64) error {
			_, err := s.Balance(sampleMint(uint32(id[5])), uint32(id[5]), height, 0)
			return err
		}},
	}
}

// The runs are 64 times smaller than a node's, so the index has the shapes that it has with one and with ten million
// payments.
func TestReadsHardlyGrowWithTheHistory(t *testing.T) {
	t.Parallel()

	const size, asked = 1_000_000 / 64 / 20, 300

	var ids []intent.ID

	h, reads := openHome(t, t.TempDir()), map[string][]float64{}

	for _, heights := range [][2]uint64{{1, 20}, {21, 200}} {
		ids = append(ids, h.grow(heights[0], heights[1], size)...)
		h.restart()

		before := h.store.Traffic()
		st, err := h.index.current()
		check(t, err)

		if n := h.store.Traffic().Reads - before.Reads; n > 40 || len(st.recent) > 1 {
			t.Errorf("a start at height %d: got %d reads and %d heights in memory, want at most 40 and 1",
				heights[1], n, len(st.recent))
		}

		for _, l := range lookups() {
			random, before := rand.New(rand.NewPCG(1, 2)), h.store.Traffic()

			for range asked {
				h.index.pages.Purge()
				check(t, l.ask(h.Store, ids[random.IntN(len(ids))], 1+random.Uint64N(heights[1])))
			}

			reads[l.name] = append(reads[l.name], float64(h.store.Traffic().Reads-before.Reads)/asked)
		}
	}

	for name, n := range reads {
		t.Logf("%s: %.1f and %.1f reads", name, n[0], n[1])

		if n[1] > 1.5*n[0] || n[1] > 15 {
			t.Errorf("%s: got %.1f reads, and %.1f in a tenth of the history; want at most half as many more, and 15",
				name, n[1], n[0])
		}
	}
}

// BenchmarkLookup asks among one and ten million payments, which take 2 GB of disk. Run it with -benchtime 20000x.
func BenchmarkLookup(b *testing.B) {
	var ids []intent.ID

	h := openHome(b, b.TempDir())

	for _, heights := range [][2]uint64{{1, 200}, {201, 2000}} {
		h.index.runRows = runRows
		ids = append(ids, h.grow(heights[0], heights[1], 5000)...)
		h.restart()
		h.index.runRows = runRows

		st, err := h.index.current()
		h.must(err)

		var m runtime.MemStats

		runtime.GC()
		runtime.ReadMemStats(&m)
		b.Logf("%d heights: %d runs, %d reads to start, %d MiB of heap",
			heights[1], len(st.runs), h.store.Traffic().Reads, m.HeapAlloc>>20)

		for _, l := range lookups() {
			b.Run(fmt.Sprintf("payments=%d/%s", heights[1]*5000, l.name), func(b *testing.B) {
				random, m := rand.New(rand.NewPCG(1, 2)), meter.Start(b)

				for range b.N {
					if err := l.ask(h.Store, ids[random.IntN(len(ids))], 1+random.Uint64N(heights[1])); err != nil {
						b.Fatal(err)
					}
				}

				m.Report(b, b.N)
			})
		}
	}
}

func TestRunsStayFewAndBounded(t *testing.T) {
	var (
		runs   []run
		copied uint64
	)

	const added = 10_000 // half a billion payments

	for n := range uint64(added) {
		runs = append(runs, run{number: n + 1, rows: runRows})

		for due := dueRuns(runs, maxRunRows); due != nil; due = dueRuns(runs, maxRunRows) {
			merged, at := run{number: due[0].number}, slices.Index(runs, due[0])
			for _, r := range due {
				merged.rows += r.rows
			}

			copied += merged.rows
			runs = slices.Concat(runs[:at], []run{merged}, runs[at+len(due):])
		}

		if len(runs) > 16 || slices.ContainsFunc(runs, func(r run) bool { return r.rows > maxRunRows }) {
			t.Fatalf("after %d runs: got %v, want at most 16 of at most %d rows", n+1, runs, maxRunRows)
		}
	}

	if got := copied / (added * runRows); got > 10 {
		t.Errorf("got each row copied %d times, want at most 10", got)
	}
}

func TestAStartRebuildsTheIndex(t *testing.T) {
	needs.Time(t)

	list := samples(1, 5, sized(1300))
	every := func([]byte) bool { return true }

	for name, c := range map[string]struct {
		damage  func(*home) error
		noticed bool // only once the page is read
	}{
		"no descriptors": {damage: func(h *home) error { return h.deleteAll([]byte{runPrefix}, every) }},
		"no pages":       {damage: func(h *home) error { return h.deleteAll([]byte{runPagePrefix}, every) }},
		"a descriptor is cut short": {damage: func(h *home) error {
			return h.bucket.Set(heightKey(runPrefix, 4), []byte{1}, storage.Buffered)
		}},
		"no last page": {noticed: true, damage: func(h *home) error {
			return h.bucket.Delete(h.index.lastPageKey(4), storage.Buffered)
		}},
		"no first page": {noticed: true, damage: func(h *home) error {
			return h.deleteAll(heightKey(runPagePrefix, 4), func(k []byte) bool { return k[9] != 0xff })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			h := openHome(t, t.TempDir())
			for _, height := range list {
				h.write((*sample).asTables, height)
			}

			check(t, c.damage(h))

			if c.noticed { // The run is searched without its pages, and then rebuilt, without a further restart.
				h.restart() // which forgets the newest heights' copy in memory
				wantWhole(t, h.Store, list[3])
				readAll(t, h.Store, list[3])

				if _, err := h.Earned(sampleMint(0), 0, 0, 9); err != nil || len(h.index.condemned) != 1 {
					t.Fatalf("got %v and the damaged runs %v, want one", err, h.index.condemned)
				}

				check(t, h.MergeIndex(t.Context()))

				if runs := h.index.state.runs; slices.Contains(runs, h.index.condemned[0]) {
					t.Errorf("after a merge: got the runs %v, want the damaged one replaced", runs)
				}
			}

			for _, restart := range []bool{!c.noticed, true} {
				if restart {
					h.restart()
				}

				check(t, h.MergeIndex(t.Context()))

				for _, height := range list {
					wantWhole(t, h.Store, height)
				}
			}

			h.wantNoGarbage()
		})
	}
}

// wantNoGarbage checks that every page of the index belongs to a run.
func (h *home) wantNoGarbage() {
	h.tb.Helper()

	if runs, garbage, err := h.index.storedRuns(); err != nil || len(garbage) > 0 {
		h.tb.Errorf("got the garbage %v beside the runs %v, %v; want none", garbage, runs, err)
	}
}

func TestAMergeThatIsStoppedLosesNothing(t *testing.T) {
	h, list := openHome(t, t.TempDir()), samples(1, 6, sized(900))
	for _, height := range list {
		h.write((*sample).asTables, height)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	if err := h.MergeIndex(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}

	wantWhole(t, h.Store, list[0])
	check(t, h.MergeIndex(t.Context()))
	wantWhole(t, h.Store, list[0])
	h.wantNoGarbage()
}

func TestAMergeTakesOnlyAShareOfTheSpareDisk(t *testing.T) {
	h, list := openHome(t, t.TempDir()), samples(1, 6, sized(900))
	for _, height := range list {
		h.write((*sample).asTables, height)
	}

	oneRun := spareFactor * runRowSize * h.index.state.runs[0].rows

	for _, c := range []struct {
		spare uint64
		runs  int
	}{{0, 6}, {oneRun * 3 / 2, 6}, {oneRun * 5 / 2, 3}, {oneRun * 7, 1}} {
		h.index.spare = func() uint64 { return c.spare }
		check(t, h.MergeIndex(t.Context()))

		if got := len(h.index.state.runs); got != c.runs {
			t.Errorf("with %d bytes to spare: got %d runs, want %d", c.spare, got, c.runs)
		}

		for _, height := range list {
			wantWhole(t, h.Store, height)
		}
	}
}

func TestLookupsGoOnDuringWritesAndMerges(t *testing.T) {
	h, first := openHome(t, t.TempDir()), newSample(1, 900)
	h.write((*sample).asTables, first)

	ctx, stop := context.WithCancel(t.Context())

	var others sync.WaitGroup
	defer others.Wait()
	defer stop()

	others.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if _, ok, err := h.Outcome(first.ids[i%900]); !ok || err != nil {
				t.Errorf("got %v, %v; want the outcome", ok, err)
				return
			}
		}
	})

	for _, height := range samples(2, 20, sized(900)) {
		h.write((*sample).asTables, height)
		others.Go(func() {
			if err := h.MergeIndex(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}
