package routine_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
)

var start = time.Unix(1_800_000_000, 0)

// at returns the input of a step so many seconds after the start.
func at(seconds int, answers ...routine.Answer) routine.Input {
	return routine.Input{Now: start.Add(time.Duration(seconds) * time.Second), Answers: answers}
}

func check(t *testing.T, got, want routine.Output) {
	t.Helper()

	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestEachKeepsItsLimitAndItsOrder(t *testing.T) {
	var m routine.Machine

	got := make([]string, 3)

	m.Start(func(sc *routine.Scope) {
		sc.Each(len(got), 2, func(i int) { got[i], _ = routine.Ask[string](sc, i) })
	})

	check(t, m.Step(at(0)), routine.Output{Requests: []routine.Request{{ID: 1, What: 0}, {ID: 2, What: 1}}})
	check(t, m.Step(at(1, routine.Answer{ID: 2, Value: "b"})),
		routine.Output{Requests: []routine.Request{{ID: 3, What: 2}}})
	check(t, m.Step(at(2, routine.Answer{ID: 3, Value: "c"}, routine.Answer{ID: 1, Value: "a"})),
		routine.Output{Done: true})

	if want := []string{"a", "b", "c"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestATimeoutCancelsItsRequestAndALateAnswerIsIgnored(t *testing.T) {
	var m routine.Machine

	var first, second error

	m.Start(func(sc *routine.Scope) {
		_, first = routine.Ask[any](sc.WithTimeout(time.Second), "first")
		_, second = routine.Ask[any](sc, "second")
	})

	deadline := at(1).Now
	check(t, m.Step(at(0)),
		routine.Output{Requests: []routine.Request{{ID: 1, What: "first", Deadline: deadline}}, Wake: deadline})
	check(t, m.Step(at(1)), routine.Output{Requests: []routine.Request{{ID: 2, What: "second"}}, Cancelled: []uint64{1}})
	check(t, m.Step(at(2, routine.Answer{ID: 1})), routine.Output{})
	check(t, m.Step(routine.Input{Now: at(3).Now, Stop: true}), routine.Output{Cancelled: []uint64{2}, Done: true})

	if !errors.Is(first, context.DeadlineExceeded) || !errors.Is(second, context.Canceled) {
		t.Errorf("got %v and %v, want a timeout and a cancellation", first, second)
	}
}

func TestAPartialAnswerGetsItsReplyAfterAWriteThatOutlastsAStop(t *testing.T) {
	var m routine.Machine

	m.Start(func(sc *routine.Scope) {
		_, _ = routine.Converse[any](sc, "pages", func(page string) error { return m.Do(page) })
	})
	m.Step(at(0))

	check(t, m.Step(at(1, routine.Answer{ID: 1, Value: "page", Partial: true})),
		routine.Output{Requests: []routine.Request{{ID: 2, What: "page"}}})
	check(t, m.Step(routine.Input{Now: at(2).Now, Stop: true}), routine.Output{})
	check(t, m.Step(at(3, routine.Answer{ID: 2, Err: io.ErrShortWrite})),
		routine.Output{Replies: []routine.Reply{{ID: 1, Err: io.ErrShortWrite}}, Cancelled: []uint64{1}, Done: true})
}

func brokenRoutine(*routine.Scope) { panic("broken") }

func TestAPanicNamesThePlaceInItsRoutine(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()

	stderr := os.Stderr
	os.Stderr = log

	defer func() {
		os.Stderr = stderr

		printed, err := os.ReadFile(log.Name())
		if got := recover(); got != "broken" || !strings.Contains(string(printed), "brokenRoutine") {
			t.Errorf("got the panic %v after %q (%v), want broken after a stack with brokenRoutine", got, printed, err)
		}
	}()

	var m routine.Machine

	m.Start(brokenRoutine)
	m.Step(at(0))
}

func TestAThrottleAdmitsABurstAndThenKeepsItsPace(t *testing.T) {
	var throttle routine.Throttle

	now := start
	for range routine.WakeBurst + 10 {
		now = throttle.Admit(now)
	}

	const want = 10 * routine.WakeInterval
	if got := now.Sub(start); got != want {
		t.Errorf("got the last wake-up after %v, want %v", got, want)
	}
}

func TestAnAnswerOfAnotherTypePanics(t *testing.T) {
	for name, c := range map[string]struct {
		answer routine.Answer
		want   bool
	}{
		"another type": {routine.Answer{ID: 1, Value: int64(7)}, true},
		"no value":     {routine.Answer{ID: 1}, true},
		"a failure":    {routine.Answer{ID: 1, Err: io.EOF}, false},
	} {
		var m routine.Machine

		m.Start(func(sc *routine.Scope) {
			defer func() {
				if got := recover(); (got != nil) != c.want {
					t.Errorf("%s: got the panic %v, want one: %t", name, got, c.want)
				}
			}()

			_, _ = routine.Ask[uint64](sc, "a height")
		})
		m.Step(at(0))
		check(t, m.Step(at(1, c.answer)), routine.Output{Done: true})
	}
}
