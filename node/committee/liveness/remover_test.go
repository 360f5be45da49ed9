package liveness

import (
	"slices"
	"testing"
	"time"
)

// deserted returns a world that removes after a day, and whose m1 has just vanished.
func deserted(t *testing.T, weights ...uint16) *world {
	w := newWorld(t, 20*time.Minute, day, weights...)
	w.all[1].off = true

	return w
}

func (w *world) wantApproved(when string, want ...string) {
	w.t.Helper()

	var got []string

	for _, m := range w.members {
		if w.all[0].held[m.Key].holds(w.clock()) {
			got = append(got, m.Name)
		}
	}

	if !slices.Equal(got, want) {
		w.t.Fatalf("%s: got the removals of %v approved, want %v", when, got, want)
	}
}

func TestARemovalIsApprovedRenewedAndWithdrawn(t *testing.T) {
	w := deserted(t, equals(7)...)

	for range 2 {
		w.all[1].off = true

		w.pass(day - w.every)
		w.wantApproved("before the limit")

		for range 10 {
			w.pass(w.every)
			w.wantApproved("from the limit on", "m1")
		}

		w.all[1].off = false

		w.step(time.Second)
		w.wantApproved("after its return")
	}
}

func TestOnlyANodeInGoodOrderCountsAnAbsence(t *testing.T) {
	for name, set := range map[string]func(w *world, on bool){
		"it is silent":       func(w *world, on bool) { w.all[0].silent = on },
		"it lacks the vault": func(w *world, on bool) { w.all[0].unsynced = on },
		"it sleeps":          func(w *world, on bool) { w.all[0].hangs = on },
		"there is no quorum": func(w *world, on bool) { w.all[6].off = on },
		"the other answers":  func(w *world, on bool) { w.all[1].off = !on },
	} {
		w := deserted(t, 1, 1, 1, 1, 1, 1, 2)
		w.all[1].silent = true

		set(w, true)
		w.pass(2 * day)
		set(w, false)
		w.pass(day - w.every)
		w.wantApproved(name)
		w.pass(w.every)
		w.wantApproved(name+", a day later", "m1")
	}
}

func TestNobodyIsRemovedUnlessTheOperatorAsks(t *testing.T) {
	w := deserted(t, equals(7)...)
	w.all[0].after = 0

	w.pass(2 * week)
	w.wantApproved("without the setting")
}

func TestRemovalsKeepTheFloorAndThePause(t *testing.T) {
	for name, c := range map[string]struct {
		members int
		weight  uint32
		ago     time.Duration
		want    []string
	}{
		"four remain":           {5, 7, day, []string{"m1"}},
		"three would remain":    {4, 4, day, nil},
		"half would remain":     {5, 8, year, nil},
		"half of a year before": {5, 8, year + time.Second, []string{"m1"}},
		"a recent change":       {5, 7, day - time.Second, nil},
	} {
		w := deserted(t, equals(c.members)...)
		w.past = []PastCommittee{{Weight: c.weight, Ended: w.clock() + int64((day-c.ago)/time.Second)}}

		w.pass(day)
		w.wantApproved(name, c.want...)
	}
}

func TestTheOperatorsWordStands(t *testing.T) {
	w := deserted(t, equals(5)...)
	held := w.all[0].held
	key := w.all[1].Key

	w.pass(day)

	signed := Term{Made: w.clock(), Expires: w.clock() + int64(3*day/time.Second)}
	held[key] = signed
	w.all[1].off = false

	w.pass(w.every)

	w.all[1].off = true
	w.pass(2 * day)

	if held[key] != signed {
		t.Fatalf("got %+v, want the operator's %+v", held[key], signed)
	}

	w.pass(2 * day)
	w.wantApproved("after the operator's approval has expired", "m1")

	held[key] = Term{Made: w.clock(), Expires: w.clock()}

	w.pass(31 * day)
	w.wantApproved("after the operator's withdrawal is forgotten")
}

func TestACrashBeforeSigningLosesNoApproval(t *testing.T) {
	w := deserted(t, equals(5)...)
	w.pass(day)

	first := w.all[0].held[w.all[1].Key]

	w.pass(2 * w.every)

	w.all[0].held[w.all[1].Key] = first

	w.pass(3 * w.every)
	w.wantApproved("after a renewal was lost", "m1")
}

func TestAnEpochHasFourRemovalsAndTheFirstGoesAhead(t *testing.T) {
	w := deserted(t, equals(21)...)
	for _, v := range w.all[1:7] {
		v.off = true
	}

	w.pass(day)
	w.wantApproved("at the limit", "m1")
	w.pass(day)
	w.wantApproved("later", "m1", "m2", "m3", "m4")
}
