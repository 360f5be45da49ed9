package rpc

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// provider answers so many requests in any window, of all methods together.
type provider struct {
	calls  int
	window time.Duration

	mu                sync.Mutex
	recent            []time.Time
	answered, refused int
}

func (p *provider) serve(context.Context, *endpoint) error {
	time.Sleep(20 * time.Millisecond) // The clock is synctest's.
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.recent) > 0 && time.Since(p.recent[0]) >= p.window {
		p.recent = p.recent[1:]
	}

	if len(p.recent) >= p.calls {
		p.refused++
		return refusalOf(http.StatusTooManyRequests, "", nil)
	}
	p.recent, p.answered = append(p.recent, time.Now()), p.answered+1
	return nil
}

// loneCaller returns the caller of a pool with one endpoint.
func loneCaller() *caller {
	cfg := Config{Timeout: time.Second, Rest: time.Second, Patience: defaultPatience}
	e := newEndpoint("http://provider.invalid", cfg)
	e.verified.Store(true)
	return &caller{cluster: &cluster{cfg: cfg, endpoints: []*endpoint{e}}}
}

// flood reads from eight goroutines without a pause until ctx ends.
func flood(ctx context.Context, c *caller, p *provider, group *sync.WaitGroup) {
	for range 8 {
		group.Go(func() {
			for ctx.Err() == nil {
				if c.do(ctx, "getTransaction", p.serve) != nil {
					c.sleep(context.WithoutCancel(ctx), time.Second)
				}
			}
		})
	}
}

func TestTheBudgetFindsTheLimit(t *testing.T) {
	for _, window := range []time.Duration{time.Second, 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			const over = 10 * time.Minute
			c, p := loneCaller(), &provider{calls: 10, window: window}
			ctx, cancel := context.WithTimeout(t.Context(), over)
			defer cancel()
			var readers sync.WaitGroup
			flood(ctx, c, p, &readers)
			readers.Wait()

			if allowed := 10 * int(over/window); p.answered < allowed/2 || p.refused > p.answered/8 {
				t.Errorf("10 in %s: got %d answers and %d refusals, want at least half of %d and an eighth as many refusals",
					window, p.answered, p.refused, allowed)
			}

			p.calls = 1 << 30
			for range 200 {
				_ = c.do(t.Context(), "getTransaction", p.serve)
			}
			if d := c.endpoints[0].budget.delay(laneKey{method: "getTransaction"}); d > 0 {
				t.Errorf("after the limit was lifted: got a delay of %s, want none", d)
			}
		})
	}
}

func TestADeploymentsSendsAllGoOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, p := loneCaller(), &provider{calls: 10, window: 10 * time.Second}
		began := time.Now()

		for range 10 {
			var senders sync.WaitGroup
			for range 16 {
				senders.Go(func() {
					if err := c.do(t.Context(), "sendTransaction", p.serve); err != nil {
						t.Errorf("got %v, want every send to wait for its turn", err)
					}
				})
			}
			senders.Wait()
		}

		if took := time.Since(began); took > 4*time.Minute {
			t.Errorf("160 sends at one a second: got %s on the simulated clock, want at most 4m", took)
		}
	})
}

func TestSettlingGoesBeforeReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, p := loneCaller(), &provider{calls: 10, window: time.Second}
		began := time.Now()
		for range p.calls {
			_ = c.do(t.Context(), "getTransaction", p.serve)
		}
		var others sync.WaitGroup
		var sent time.Time
		others.Go(func() {
			if c.do(Settling(t.Context()), "sendTransaction", p.serve) == nil {
				sent = time.Now()
			}
		})

		time.Sleep(800 * time.Millisecond) // The send has been refused, and the limit is free again.
		err := c.do(t.Context(), "getTransaction", p.serve)
		read := time.Now()
		others.Wait()
		if err != nil || sent.IsZero() || !sent.Before(read) {
			t.Errorf("got the send after %s and the read after %s (%v), want the send first",
				sent.Sub(began), read.Sub(began), err)
		}
	})
}

func TestARetryAfterHoldsWhatItNames(t *testing.T) {
	for message, want := range map[string]time.Duration{
		"Too many requests for a specific RPC call": 0, "Too many requests from your IP": 10 * time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			var b budget
			r, _ := errors.AsType[*limitError](refusalOf(429, "10", []byte(`{"error":{"code":429,"message":"`+message+`"}}`)))
			b.refuse(laneKey{method: "getSlot"}, time.Now(), r)
			if own, other := b.delay(laneKey{method: "getSlot"}), b.delay(laneKey{}); own < 10*time.Second || other != want {
				t.Errorf("%s: got %s for its method and %s for another, want at least 10s and %s", message, own, other, want)
			}
		})
	}
}

func TestCallsPerDayFollowTheLastHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := meter{began: time.Now()}
		for _, perMinute := range []uint64{100, 5} {
			for range 70 {
				for range perMinute {
					m.add()
				}
				time.Sleep(time.Minute)
			}
			if got, want := m.perDay(), perMinute*24*60; got != want {
				t.Errorf("%d a minute: got %d a day, want %d", perMinute, got, want)
			}
		}
	})
}

func FuzzRefusal(f *testing.F) {
	f.Add(200, "", []byte(`{"error":{"code":-32429,"message":"rate limited"}}`))
	f.Add(429, "4294967295", []byte(`{"error":null}`))
	f.Fuzz(func(t *testing.T, status int, header string, body []byte) {
		r, ok := errors.AsType[*limitError](refusalOf(status, header, body))
		if ok && (!IsRateLimit(r) || r.retryAfter < 0 || r.retryAfter > maxRetryAfter) {
			t.Errorf("got %v with a pause of %s, want a rate limit with at most %s", r, r.retryAfter, maxRetryAfter)
		}
	})
}
