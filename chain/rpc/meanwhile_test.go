package rpc

import (
	"context"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestOneEndpointsRetryAfterDoesNotKeepAReadFromAnother(t *testing.T) {
	const retryAfter = 25 * time.Second

	for name, c := range map[string]struct {
		method   string
		failures int // failures counts the second endpoint's.
		want     time.Duration
	}{
		"the other fails once":   {"getSlot", 1, firstPause},
		"the other is down":      {"getSlot", 1000, retryAfter},
		"a send is not repeated": {"sendTransaction", 1, retryAfter},
	} {
		synctest.Test(t, func(t *testing.T) {
			pool := &caller{cluster: &cluster{cfg: Config{Timeout: defaultTimeout, Patience: defaultPatience}}}

			for _, url := range []string{"http://limited.invalid", "http://other.invalid"} {
				e := newEndpoint(url, Config{Rest: defaultRest})
				e.verified.Store(true)
				pool.endpoints = append(pool.endpoints, e)
			}

			began := time.Now()

			err := pool.do(t.Context(), c.method, func(_ context.Context, e *endpoint) error {
				switch {
				case e == pool.endpoints[0] && time.Since(began) < retryAfter:
					return &limitError{err: statusError(http.StatusTooManyRequests), retryAfter: retryAfter}
				case e == pool.endpoints[1] && c.failures > 0:
					c.failures--

					return io.ErrUnexpectedEOF
				default:
					return nil
				}
			})
			if got := time.Since(began).Truncate(time.Second); err != nil || got != c.want {
				t.Errorf("%s: got %v after %v, want an answer after %v", name, err, got, c.want)
			}
		})
	}
}
