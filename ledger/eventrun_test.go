package ledger

import (
	"bytes"
	"maps"
	"math/bits"
	"slices"
	"testing"
)

// checkInSteps checks that an opening which is extended by a few events at a time equals one of all events, and that
// extending changes no earlier opening.
func (w *world) checkInSteps() {
	w.t.Helper()

	if len(w.events) > 200 {
		return
	}

	var steps []*Opening

	open := w.state.Open
	from := 0

	for to := 0; from < len(w.events); to = min(len(w.events), to+1+to%3) {
		o, err := open(w.events[from:to])
		if len(steps) == 0 && err != nil { // The height is not settled yet.
			continue
		}

		w.must(err)
		_, err = o.HasOpenRequests()
		w.must(err)

		steps = append(steps, o)
		open = o.Extend
		from = to
	}

	if len(steps) > 0 {
		w.checkAsAtOnce(steps[len(steps)/2])
		w.checkAsAtOnce(steps[len(steps)-1])
	}
}

func (w *world) checkAsAtOnce(got *Opening) {
	w.t.Helper()

	count := got.Cut().Number - w.state.Cut().Number
	want, err := w.state.Open(w.events[:count])
	w.must(err)

	run := got.run.flattened()
	middle := got.Cut().Number - count/2
	gotRequests, _ := got.HasOpenRequests()
	wantRequests, _ := want.HasOpenRequests()

	for part, same := range map[string]bool{
		"head and sum": got.head == want.head && got.sum == want.sum,
		"writes":       maps.EqualFunc(run.writes, want.run.writes, bytes.Equal),
		"table":        slices.Equal(rowsOf(got.table, nil), rowsOf(want.table, nil)),
		"flows":        maps.Equal(run.flows, want.run.flows),
		"wallets":      len(got.ChangedWallets(middle)) == len(want.ChangedWallets(middle)),
		"landings":     slices.Equal(got.landings, want.landings) && got.landed == want.landed,
		"requests":     gotRequests == wantRequests,
		"cutoffs":      len(run.withdrawn) == len(want.run.withdrawn),
	} {
		if !same {
			w.t.Fatalf("%d events in steps: got other %s, want those of one step", count, part)
		}
	}

	for s, cutoff := range want.run.withdrawn {
		if c, ok := got.run.cutoff(s); !ok || c.Ended != cutoff.Ended {
			w.t.Fatalf("the cutoff of %v in steps: got %v, want %v", s, c, cutoff)
		}
	}
}

func rowsOf(s Store, prefix []byte) (rows []string) {
	_ = s.Iterate(prefix, func(key, value []byte) bool {
		rows = append(rows, string(key)+"="+string(value))

		return true
	})

	return rows
}

func TestEventsThatComeSinglyAreCopiedALogarithmicNumberOfTimes(t *testing.T) {
	const events = 4000

	w := newWorld(t, testFile())
	o := w.opening()
	copied := 0
	most := bits.Len(events)

	for n := range events {
		w.open(keyOf("player", n), w.file.Mints[0].Mint)

		next, err := o.Extend(w.events[len(w.events)-1:])
		w.must(err)

		o = next
		copied += int(o.run.last - o.run.after)

		depth := 0
		for r := o.run; r != nil; r = r.older {
			depth++
		}

		if depth > most {
			t.Fatalf("after %d events: got %d runs, want at most %d", n, depth, most)
		}
	}

	if copied > most*events {
		t.Errorf("got %d copies of %d events, want at most %d each", copied, events, most)
	}
}
