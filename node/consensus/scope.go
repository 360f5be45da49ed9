package consensus

import (
	"context"
	"sync"
)

// A job is slow work. It returns the function that hands its result to the loop.
type job func(ctx context.Context) (done func())

// A scope holds workers that end together. The zero value has none.
type scope struct {
	ctx     context.Context
	cancel  context.CancelFunc
	workers sync.WaitGroup
}

// isActive reports whether a worker was started since the last stop.
func (s *scope) isActive() bool { return s.cancel != nil }

// open prepares the scope for a worker, which ends with parent at the latest.
func (s *scope) open(parent context.Context) *scope {
	if !s.isActive() {
		s.ctx, s.cancel = context.WithCancel(parent)
	}
	return s
}

// stop cancels the workers and waits for them. Only the loop calls it, so it gets none of their results.
func (s *scope) stop() {
	if s.isActive() {
		s.cancel()
		s.workers.Wait()
		s.cancel = nil
	}
}

// A spawner runs a job in an open scope. The simulator has its own.
type spawner func(*scope, job)

// goroutines returns the spawner that runs each job on a goroutine, and sends its result to the loop.
func goroutines(results chan<- func()) spawner {
	return func(s *scope, work job) {
		ctx := s.ctx
		s.workers.Go(func() {
			select {
			case results <- work(ctx):
			case <-ctx.Done():
			}
		})
	}
}
