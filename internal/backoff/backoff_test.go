package backoff

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestPausesDoubleUpToTheLongestUntilTheyAreReset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := Pause{First: time.Second, Longest: 5 * time.Second}
		for range 2 {
			for _, seconds := range []int{1, 2, 4, 5, 5} {
				began, announced, want := time.Now(), p.Peek(), time.Duration(seconds)*time.Second
				if err := p.Wait(t.Context()); err != nil || time.Since(began) != want || announced != want {
					t.Errorf("got a pause of %s, announced as %s (%v), want %s", time.Since(began), announced, err, want)
				}
			}
			p.Reset()
		}
	})
}

func TestSleepEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := Sleep(ctx, time.Hour); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}
