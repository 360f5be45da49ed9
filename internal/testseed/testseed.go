// Package testseed chooses the seeds of randomized tests. All of them read the same environment variables:
//
//	FIRST=n   the first seed
//	SEEDS=n   the number of seeds
//	SEED=n    this seed only, whatever the other two say
//
// Each test has fixed defaults, so a run without the variables is repeatable. A test that fails prints the command that
// replays its seed. make fresh finds the tests that use this package, and runs them with new seeds.
package testseed

import (
	"iter"
	"math"
	"os"
	"strconv"
	"strings"
	"testing"
)

// Each runs a subtest for each seed, by default for count seeds from first on. The subtests may be parallel.
func Each(t *testing.T, first, count uint64, test func(t *testing.T, seed uint64)) {
	t.Helper()

	first, count = Bounds(t, first, count)

	for seed := first; seed < first+count; seed++ {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			ReplayOnFailure(t, seed)
			test(t, seed)
		})
	}
}

// Range returns the seeds of a loop, by default count seeds from first on. It reports the seed at which the test first
// fails, so the loop must not start parallel subtests.
func Range(t testing.TB, first, count uint64) iter.Seq[uint64] {
	t.Helper()

	first, count = Bounds(t, first, count)

	return func(yield func(uint64) bool) {
		for seed := first; seed < first+count; seed++ {
			if !try(t, seed, yield) {
				return
			}
		}
	}
}

// try runs the body of a loop, and logs how to replay it if it makes the test fail.
func try(t testing.TB, seed uint64, body func(uint64) bool) bool {
	hadFailed := t.Failed()

	defer func() {
		if t.Failed() && !hadFailed {
			t.Log(Replay(t, seed))
		}
	}()

	return body(seed)
}

// One returns the seed of a test that runs only one, and therefore ignores SEEDS.
func One(t testing.TB, usual uint64) uint64 {
	t.Helper()

	seed, _ := Bounds(t, usual, 1)
	ReplayOnFailure(t, seed)

	return seed
}

// Bounds applies the variables to a test's defaults. It is for tests that distribute their seeds themselves.
func Bounds(t testing.TB, usualFirst, usualCount uint64) (first, count uint64) {
	t.Helper()

	if IsReplay() {
		return variable(t, "SEED", usualFirst), 1
	}

	count = variable(t, "SEEDS", usualCount)
	if count == 0 {
		t.Fatal("SEEDS: got 0, want 1 or more")
	}

	return variable(t, "FIRST", usualFirst), count
}

// IsReplay reports whether SEED is set. A simulator then prints the whole run.
func IsReplay() bool { return os.Getenv("SEED") != "" }

// AreDefault reports whether none of the variables is set.
func AreDefault() bool { return os.Getenv("SEED")+os.Getenv("FIRST")+os.Getenv("SEEDS") == "" }

// IsVariable reports whether an entry of an environment, such as "SEED=1", sets one of the variables.
func IsVariable(entry string) bool {
	name, _, _ := strings.Cut(entry, "=")

	return name == "SEED" || name == "FIRST" || name == "SEEDS"
}

// Includes reports whether a test with these defaults runs all of its default seeds. Only then can it require that the
// seeds reach every situation.
func Includes(t testing.TB, usualFirst, usualCount uint64) bool {
	t.Helper()

	first, count := Bounds(t, usualFirst, usualCount)

	return first <= usualFirst && first+count >= usualFirst+usualCount
}

// variable returns the value of a variable. It has at most 63 bits, so that the sum of two cannot overflow.
func variable(t testing.TB, name string, usual uint64) uint64 {
	t.Helper()

	text := os.Getenv(name)
	if text == "" {
		return usual
	}

	value, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		t.Fatalf("%s: got %q, want a number from 0 to %d", name, text, int64(math.MaxInt64))
	}

	return value
}
