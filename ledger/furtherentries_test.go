package ledger

import "testing"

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

	if early, late := cost(10), cost(5000); late > 2*early {
		t.Errorf("behind 5,000 entries: got %.0f allocations, want about %.0f", late, early)
	}
}
