package load

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// sign makes all lists of the run, on all cores.
func (r *run) sign(ctx context.Context) ([]list, error) {
	n := r.Network.Intents()
	first, err := r.firstNonces(ctx)
	if err != nil {
		return nil, err
	}
	lists := make([]list, int(r.intents())/r.List)
	if err := r.issueItems(ctx, first, len(lists)*r.List); err != nil {
		return nil, err
	}
	every := time.Duration(float64(r.List) / r.Rate * float64(time.Second))
	stride := max(1, min(int(sampleEvery/max(every, 1)), len(lists)/leastSamples))
	now, plan := time.Now().Unix(), r.plan(first, len(lists)*r.List)

	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(runtime.GOMAXPROCS(0))
	for k := range lists {
		g.Go(func() error {
			l := &lists[k]
			l.due, l.watched = time.Duration(k)*every, k%stride == 0 || k == len(lists)-1
			for j := range r.List {
				s, err := r.signed(n, plan, k*r.List+j, now)
				if err != nil {
					return err
				}
				l.intents = append(l.intents, s)
			}

			id, err := l.intents[r.List-1].ID(n)
			l.last = id
			return errors.Join(err, ctx.Err())
		})
	}
	return lists, g.Wait()
}

// nonceRequests is how many wallets' nonces are asked for at once.
const nonceRequests = 8

// firstNonces returns the next nonce of each wallet that signs in the run, and 0 for the others.
func (r *run) firstNonces(ctx context.Context) ([]uint64, error) {
	out := make([]uint64, len(r.Wallets))
	r.plan(out, int(r.intents())) // counts up the nonces of the signers

	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(nonceRequests)
	for k, w := range r.Wallets {
		if out[k] == 0 {
			continue
		}

		g.Go(func() error {
			key := publicOf(w)
			n, err := r.clients[0].WithRetryWait(time.Minute).Nonce(ctx, key, key)
			if err != nil {
				return fmt.Errorf("asking for the next nonce of %s: %w", key, err)
			}
			out[k] = n.Next
			return nil
		})
	}
	return out, g.Wait()
}

// send gives each list, when it is due, to one of a fixed set of callers. It returns when all are answered and, with a
// window, the watched ones are confirmed.
func (r *run) send(ctx context.Context, lists []list) error {
	var running sync.WaitGroup
	defer running.Wait()

	due := make(chan int) // indexes of lists
	defer close(due)

	for range min(r.InFlight, len(lists)) {
		running.Go(func() {
			for k := range due {
				c, l := r.clients[k%len(r.clients)], &lists[k]
				r.submit(ctx, c, l)
				if l.watched && r.Network.Params.Slice > 0 {
					running.Go(func() { r.watchConfirmed(ctx, c, l) })
				}
			}
		})
	}

	for k := range lists {
		if err := sleepUntil(ctx, r.began.Add(lists[k].due)); err != nil {
			return err
		}

		select {
		case due <- k:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func sleepUntil(ctx context.Context, at time.Time) error {
	wait := time.Until(at)
	if wait <= 0 {
		return ctx.Err()
	}
	t := time.NewTimer(wait)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// reportProgress reports on a run of a number of lists until ctx ends, also while nodes stall.
func (r *run) reportProgress(ctx context.Context, lists int) {
	for r.Progress != nil && sleepUntil(ctx, time.Now().Add(time.Second)) == nil {
		p := Progress{Elapsed: time.Since(r.began)}
		p.Due = r.List * int(min(float64(lists), 1+p.Elapsed.Seconds()*r.Rate/float64(r.List)))

		r.mu.Lock()
		p.Accepted, p.Refused, p.Unsettled = r.report.Accepted, r.report.Intents-r.report.Accepted, len(r.waiting)
		r.mu.Unlock()
		r.Progress(p)
	}
}

// submit hands in one list and notes the answer.
func (r *run) submit(ctx context.Context, c *client.Client, l *list) {
	results, err := r.handIn(ctx, c, l.intents)
	at := time.Since(r.began)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Intents += len(l.intents)
	r.done = max(r.done, at)
	record(r.answered, at-l.due)

	if err != nil {
		r.report.Refused["error"] += len(l.intents)
		var p *client.Problem
		if errors.As(err, &p) && p.Code != "" {
			r.report.Refused["error"] -= len(l.intents)
			r.report.Refused[string(p.Code)] += len(l.intents)
		}
		return
	}

	for _, a := range results {
		if a.Code != "" {
			r.report.Refused[string(a.Code)]++
		} else {
			r.report.Accepted++
		}
	}
	if l.watched && results[len(results)-1].Code == "" {
		r.waiting[l.last] = l.due
	}
}

// handIn submits a list to a node, or publishes it. A published list has no answers, which stand for intents that were not refused.
func (r *run) handIn(ctx context.Context, c *client.Client, list []*intent.Signed) ([]client.Result, error) {
	switch {
	case r.Gossip != nil:
		return make([]client.Result, len(list)), r.Gossip(ctx, list)
	case r.Join:
		return c.Submit(ctx, list)
	}
	return r.poster.post(ctx, c.Address(), list)
}
