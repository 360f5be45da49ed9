package ledger

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Anyone can open any number of entries for one owner. Allocations stand for the work.
func TestAnEntryCostsTheSameBehindManyOfItsOwner(t *testing.T) {
	w := newWorld(t, testFile())
	cost := func(entries int) float64 {
		for range entries {
			w.open(keyOf("stranger", 0), w.file.Mints[0].Mint)
		}

		last := len(w.events) - 1
		o, err := w.state.Open(w.events[:last])
		w.must(err)

		return testing.AllocsPerRun(5, func() {
			_, err := o.Extend(w.events[last:])
			w.must(err)
		})
	}

	late := cost(5000)
	if early := cost(10); late > 2*early {
		t.Errorf("behind 5,000 entries: got %.0f allocations, want about %.0f", late, early)
	}
}

func TestTheIndexOfAccountsDependsOnlyOnTheOpenEntries(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	store := &MemStore{}

	var open [6]bool

	for step := range 1000 {
		w := newWriter(store)
		fresh := newWriter(&MemStore{})

		for range r.IntN(10) {
			e := Entry{Number: r.Uint32N(uint32(len(open)))}
			if open[e.Number] {
				_ = w.removeEntry(e)
			} else {
				_ = w.putEntry(nil, e)
			}

			open[e.Number] = !open[e.Number]
		}

		for n, is := range open {
			if is {
				_ = fresh.putEntry(nil, Entry{Number: uint32(n)})
			}
		}

		_ = store.Apply(changes(w.writes))

		want := rowsOf(fresh, nil)
		if got := rowsOf(store, nil); !slices.Equal(got, want) {
			t.Fatalf("step %d: got %x, want %x", step, got, want)
		}
	}
}
