package gossip

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/admission"
)

func TestWhenAnUnusedBundleIsFetchedAgain(t *testing.T) {
	never := func(int) uint64 { return 0 }
	doubling := []int{0, 1, 2, 4, 8, 16, 32, 64, 124, 184}

	for name, c := range map[string]struct {
		allKnown  bool
		evictions func(exchange int) uint64
		want      []int
	}{
		"nothing new":        {true, never, []int{0}},
		"one eviction":       {true, func(n int) uint64 { return uint64(n / 150) }, []int{0, 150}},
		"constant evictions": {true, func(n int) uint64 { return uint64(n) }, doubling},
		"a refused intent":   {false, never, doubling},
	} {
		unused := newUnusedBundles()

		var got []int

		for n := range 200 {
			if now := time.Unix(0, 0).Add(time.Duration(n) * poolEvery); unused.isDue("a", now, c.evictions(n)) {
				unused.add("a", lastFetch{at: now, allKnown: c.allKnown, evictions: c.evictions(n)})
				got = append(got, n)
			}
		}

		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got fetches in the exchanges %v, want %v", name, got, c.want)
		}
	}
}

func TestABundleOfALaterFormatIsFetchedEverMoreRarely(t *testing.T) {
	now := time.Unix(1000, 0)

	for refusal, want := range map[error]bool{
		admission.ErrUnknown: false,
		errors.Join(admission.ErrIgnored, admission.ErrNotReady): true,
	} {
		u := newUnusedBundles()
		for range 3 {
			u.addRefused("bundle", lastFetch{at: now}, refusal)
		}

		if got := u.isDue("bundle", now.Add(poolEvery), 0); got != want {
			t.Errorf("%v: got a fetch at the next exchange: %t, want %t", refusal, got, want)
		}
	}
}
