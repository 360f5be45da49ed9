package groupcommit

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestAGroupGathersForThePauseOfTheOneBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewPaced(func([]time.Duration) error { return nil }, func(items []time.Duration) time.Duration {
			return items[0]
		})

		var want time.Duration

		for _, pause := range []time.Duration{0, 5 * time.Millisecond, 0, 0} {
			began := time.Now()
			if err := q.Commit(pause); err != nil || time.Since(began) != want {
				t.Errorf("got %v after %s, want the commit after %s", err, time.Since(began), want)
			}

			want = pause
		}
	})
}
