package testseed

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

// setVariables sets the variables of a text such as "FIRST=1 SEEDS=2", and clears the others.
func setVariables(t *testing.T, text string) {
	for pair := range strings.FieldsSeq("SEED= FIRST= SEEDS= REPLAY= " + text) {
		name, value, _ := strings.Cut(pair, "=")
		t.Setenv(name, value)
	}
}

// A recorder keeps the failure and the log of a test.
type recorder struct {
	testing.TB

	hasFailed bool
	log       string
	cleanups  []func()
}

func (r *recorder) Failed() bool { return r.hasFailed }

func (r *recorder) Cleanup(f func()) { r.cleanups = append(r.cleanups, f) }

func (r *recorder) Log(args ...any) { r.log += fmt.Sprint(args...) }

func (r *recorder) Fatalf(format string, args ...any) { r.Fatal(fmt.Sprintf(format, args...)) }

func (r *recorder) Fatal(args ...any) {
	r.hasFailed = true
	r.Log(args...)
	runtime.Goexit()
}

// logOf runs a test, and returns its log.
func logOf(t *testing.T, test func(testing.TB)) string {
	var running sync.WaitGroup

	r := &recorder{TB: t}

	running.Go(func() { test(r) })
	running.Wait()

	for _, cleanup := range r.cleanups {
		cleanup()
	}

	return r.log
}

func TestVariablesChooseTheSeeds(t *testing.T) {
	for variables, want := range map[string][]uint64{
		"":                        {1, 2},
		"FIRST=7":                 {7, 8},
		"SEEDS=1":                 {1},
		"FIRST=0 SEEDS=3":         {0, 1, 2},
		"SEED=42 FIRST=7 SEEDS=3": {42},
	} {
		setVariables(t, variables)

		var subtests []uint64

		Each(t, 1, 2, func(_ *testing.T, seed uint64) { subtests = append(subtests, seed) })

		if got := slices.Collect(Range(t, 1, 2)); !slices.Equal(got, want) || !slices.Equal(subtests, want) {
			t.Errorf("%q: got %v in a loop and %v in subtests, want %v", variables, got, subtests, want)
		}

		if got := Includes(t, 1, 2); got != slices.Contains(want, 2) {
			t.Errorf("%q includes the defaults: got %t, want %t", variables, got, !got)
		}
	}
}

func TestABadVariableFailsTheTest(t *testing.T) {
	for _, variable := range []string{"SEED=x", "FIRST=-1", "FIRST=18446744073709551615", "SEEDS=0"} {
		setVariables(t, variable)

		name, _, _ := strings.Cut(variable, "=")
		if got := logOf(t, func(t testing.TB) { Bounds(t, 1, 2) }); !strings.HasPrefix(got, name+": ") {
			t.Errorf("%s: got %q, want an error that names the variable", variable, got)
		}
	}
}

func TestAFailurePrintsItsReplay(t *testing.T) {
	setVariables(t, "")

	got := logOf(t, func(t testing.TB) {
		for seed := range Range(t, 1, 5) {
			if seed == 3 {
				t.Fatal()
			}
		}
	})

	if want := "replay: SEED=3 go test ./internal/testseed -run '^TestAFailurePrintsItsReplay$'"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	setVariables(t, "REPLAY=.ci/lives FIRST=9")

	got = logOf(t, func(t testing.TB) {
		One(t, 1)
		t.Fatal()
	})

	if want := "replay: SEED=9 .ci/lives"; got != want {
		t.Errorf("under a script: got %q, want %q", got, want)
	}
}
