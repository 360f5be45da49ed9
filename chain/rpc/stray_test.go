package rpc

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// flaky is an endpoint that is 160 ms away, as a public one is, and fails a share of the requests at any pace.
type flaky struct {
	share   float64
	failure func() error
	outage  int // outage is how many requests fail in a row after the first hundred answers.

	mu       sync.Mutex
	random   *rand.Rand
	answered int
}

func (f *flaky) serve(context.Context, *endpoint) error {
	time.Sleep(160 * time.Millisecond) // The clock is synctest's.
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.answered >= 100 && f.outage > 0 {
		f.outage--

		return f.failure()
	}

	if f.random.Float64() < f.share {
		return f.failure()
	}

	f.answered++

	return nil
}

// answers returns how many requests of eight readers are answered in ten minutes.
func (f *flaky) answers(t *testing.T) int {
	t.Helper()

	f.random = rand.New(rand.NewPCG(1, 1))

	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()

		c := loneCaller()
		c.only = newEndpoint("http://provider.invalid", Config{Rest: defaultRest})
		c.only.verified.Store(true)

		var readers sync.WaitGroup

		for range 8 {
			readers.Go(func() {
				for ctx.Err() == nil {
					if errors.Is(c.do(ctx, "getTransaction", f.serve), ErrResting) {
						time.Sleep(time.Second)
					}
				}
			})
		}

		readers.Wait()
	})

	return f.answered
}

func TestNineAnswersOfTenGiveHalfTheRate(t *testing.T) {
	whole := new(flaky).answers(t)

	for name, failure := range map[string]func() error{
		"a cut":               func() error { return io.EOF },
		"429":                 func() error { return refusalOf(http.StatusTooManyRequests, "", nil) },
		"429 with one second": func() error { return refusalOf(http.StatusTooManyRequests, "1", nil) },
	} {
		if got := (&flaky{share: 0.1, failure: failure}).answers(t); got < whole/2 {
			t.Errorf("%s: got %d answers, want at least half of %d", name, got, whole)
		}
	}
}

func TestStrayRefusalsAfterALimitDoNotKeepALaneSlow(t *testing.T) {
	refuse := func() error { return refusalOf(http.StatusTooManyRequests, "", nil) }
	whole := new(flaky).answers(t)

	if got := (&flaky{share: 0.1, failure: refuse, outage: 20}).answers(t); got < whole/2 {
		t.Errorf("got %d answers, want at least half of %d", got, whole)
	}
}

func TestALongRetryAfterIsNeverAStray(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b budget

		k := laneKey{method: "getTransaction"}
		b.accepted(k, time.Now())
		b.refuse(k, time.Now(), &limitError{retryAfter: 2 * time.Second})

		if got := b.delay(laneKey{method: "getSlot"}); got != 2*time.Second {
			t.Errorf("got a delay of %s for other requests, want 2s", got)
		}
	})
}

func TestOfTwoEndpointsOnlyOneThatStandsStillLags(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var moving, standing, boasting position

		for slot := range uint64(2) {
			moving = moving.next(time.Now(), 1+slot)
			standing = standing.next(time.Now(), 1)
			boasting = boasting.next(time.Now(), 1<<64-1)

			time.Sleep(maxStandstill) // The clock is synctest's.
		}

		if moving.lags([]position{moving, boasting}) {
			t.Error("an endpoint that moves on: got it lagging by one other's word, want it current")
		}

		if !standing.lags([]position{standing, boasting}) {
			t.Error("an endpoint that stands still: got it current, want it lagging")
		}
	})
}
