// Package poolenv has all that a pool of RPC endpoints takes from its surroundings: time, concurrency and chance. A
// simulator replaces them, and so runs the real pool in virtual time and on one goroutine.
package poolenv

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
)

// An Env is the surroundings of a pool.
type Env interface {
	Now() time.Time
	// Sleep waits for d, and returns the error of ctx if that ends first.
	Sleep(ctx context.Context, d time.Duration) error
	WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc)
	// Acquire sends to a channel as soon as that has room, and returns the error of ctx if that ends first.
	Acquire(ctx context.Context, turn chan<- struct{}) error
	// Each calls do for 0 to n-1 at once, and waits for all calls.
	Each(ctx context.Context, n int, do func(ctx context.Context, i int))
	// Jitter draws a duration below a limit.
	Jitter(limit time.Duration) time.Duration
}

// A Server is an Env that also answers the requests to all endpoints, without HTTP and JSON.
type Server interface {
	Serve(ctx context.Context, url string, out any, method string, params []any) error
}

type key struct{}

// With returns a context by which the pools that are made with it get an Env.
func With(ctx context.Context, e Env) context.Context { return context.WithValue(ctx, key{}, e) }

// From returns the Env of a context, or nil.
func From(ctx context.Context) Env {
	e, _ := ctx.Value(key{}).(Env)

	return e
}

// OrSystem returns e, or the machine's own surroundings if e is nil.
func OrSystem(e Env) Env {
	if e == nil {
		return system{}
	}

	return e
}

type system struct{}

func (system) Now() time.Time { return time.Now() }

func (system) Sleep(ctx context.Context, d time.Duration) error { return backoff.Sleep(ctx, d) }

func (system) WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, d)
}

func (system) Acquire(ctx context.Context, turn chan<- struct{}) error {
	select {
	case turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (system) Each(ctx context.Context, n int, do func(context.Context, int)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { do(ctx, i) })
	}

	all.Wait()
}

func (system) Jitter(limit time.Duration) time.Duration {
	return rand.N(limit) //nolint:gosec // The jitter is not a secret.
}
