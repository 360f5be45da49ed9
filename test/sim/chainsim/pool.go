package chainsim

import (
	"cmp"
	"context"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpc/poolenv"
)

// queuePoll is how often a request that waits for others looks whether they are done.
const queuePoll = 50 * time.Millisecond

// NewPool returns the product's pool over some endpoints, set up as in a node. It runs until the process is killed.
func (p *Process) NewPool(ctx context.Context, list []*Endpoint) *endpoints.Pool {
	around := surroundings{Process: p, byURL: map[string]*Endpoint{}}
	cfg := endpoints.Config{Genesis: blockhash(0), Lazy: true}

	for _, e := range list {
		url := "http://" + e.Name
		around.byURL[url] = e
		cfg.Endpoints = append(cfg.Endpoints, url)
	}

	pool := sure(endpoints.New(poolenv.With(ctx, around), cfg))
	p.spawn(func(ctx context.Context) { _ = pool.Run(ctx) }) // It returns only the error of ctx.

	return pool
}

// WatchedSources returns the endpoints of a pool as a node gives them to its watcher.
func WatchedSources(pool *endpoints.Pool) (list []chain.Source) {
	for _, e := range pool.Endpoints() {
		list = append(list, chain.Source{Name: e.Name, RPC: e})
	}

	return list
}

// surroundings implements poolenv.Env and poolenv.Server.
type surroundings struct {
	*Process

	byURL map[string]*Endpoint
}

func (s surroundings) Serve(ctx context.Context, url string, out any, method string, params []any) error {
	return s.byURL[url].serve(ctx, out, method, params)
}

func (s surroundings) Sleep(ctx context.Context, d time.Duration) error { return wait(ctx, max(d, 0)) }

func (s surroundings) Jitter(limit time.Duration) time.Duration { return s.Env.between(0, limit-1) }

func (s surroundings) WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ends := s.Now().Add(d)
	if outer, ok := ctx.Deadline(); ok && outer.Before(ends) {
		ends = outer
	}

	return &timeout{Context: ctx, process: s.Process, ends: ends}, func() {}
}

func (s surroundings) Acquire(ctx context.Context, turn chan<- struct{}) error {
	for len(turn) == cap(turn) {
		if err := wait(ctx, queuePoll); err != nil {
			return err
		}
	}

	turn <- struct{}{}

	return nil
}

func (s surroundings) Each(ctx context.Context, n int, do func(context.Context, int)) {
	open := n

	for i := range n {
		s.spawn(func(ctx context.Context) {
			do(ctx, i)

			open--
		})
	}

	for open > 0 {
		if wait(ctx, queuePoll) != nil {
			return
		}
	}
}

// A timeout is a context that ends by the clock of a process.
type timeout struct {
	context.Context

	process *Process
	ends    time.Time
}

func (t *timeout) Deadline() (time.Time, bool) { return t.ends, true }

func (t *timeout) Err() error { return cmp.Or(t.Context.Err(), t.process.exceeded(t.ends)) }
