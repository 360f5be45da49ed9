package drive_test

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/chain/drive"
	"github.com/phantom-paradox/paradox/chain/routine"
)

// The owner of a partial answer may free it as soon as report returns.
func TestAPartialAnswerIsHeldUntilTheMachineIsDoneWithIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()

		var m routine.Machine

		m.Start(func(sc *routine.Scope) {
			_, _ = routine.Converse[any](sc, "read", func(string) error { return m.Do("write") })
		})

		var got []string

		perform := func(_ context.Context, what any, report func(any) error) (any, error) {
			if what == "write" {
				<-time.After(time.Minute) // The clock is synctest's.

				got = append(got, "written")

				return nil, io.ErrShortWrite
			}

			if err := report("part"); errors.Is(err, io.ErrShortWrite) {
				got = append(got, "refused")
			}

			return nil, nil
		}

		drive.OrReal(nil).Drive(ctx, drive.Program{Step: m.Step, Perform: perform})

		if want := []string{"written", "refused"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// A hidden panic would leave a node running, with a watcher that shows its last view for ever.
func TestAPanicOfTheMachineDoesNotWaitForOpenRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m routine.Machine

		m.Start(func(sc *routine.Scope) {
			sc.Go(func() { _, _ = routine.Ask[any](sc, "hang") })
			_, _ = routine.Converse[any](sc, "read", func(string) error { panic("a fault") })
		})

		perform := func(ctx context.Context, what any, report func(any) error) (any, error) {
			if what == "read" {
				return nil, report("part")
			}

			<-ctx.Done()

			return nil, ctx.Err()
		}

		defer func() {
			if got := recover(); got != "a fault" {
				t.Errorf("got the panic %v, want a fault", got)
			}

			m.Step(routine.Input{Now: time.Now(), Stop: true})
		}()

		drive.OrReal(nil).Drive(t.Context(), drive.Program{Step: m.Step, Perform: perform})
	})
}
