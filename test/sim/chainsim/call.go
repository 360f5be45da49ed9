package chainsim

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
)

// A call is a coroutine that performs one request after the other. It is also the context of its request.
type call struct {
	context.Context

	process *Process
	program *program
	request routine.Request
	err     error // err is set once the request is cancelled.
	reply   error // reply is the machine's reply to the last partial answer.
	// resumed counts the resumptions, so that the timer of a cancelled wait does nothing.
	resumed int

	next  func() (struct{}, bool)
	yield func(struct{}) bool
	stop  func()
}

type callKey struct{}

// callOf returns the call to which a context belongs.
func callOf(ctx context.Context) *call { return ctx.Value(callKey{}).(*call) }

// Err implements context.Context.
func (c *call) Err() error { return cmp.Or(c.err, c.process.exceeded(c.request.Deadline)) }

// Deadline implements context.Context.
func (c *call) Deadline() (time.Time, bool) { return c.request.Deadline, !c.request.Deadline.IsZero() }

// Value implements context.Context.
func (c *call) Value(key any) any {
	if key == (callKey{}) {
		return c
	}

	return nil
}

// begin performs a request until it has to wait.
func (p *Process) begin(g *program, r routine.Request) {
	if len(p.idle) == 0 {
		c := &call{Context: context.Background(), process: p}
		c.next, c.stop = iter.Pull(c.serve)
		p.idle = append(p.idle, c)
	}

	c := p.idle[len(p.idle)-1]
	p.idle = p.idle[:len(p.idle)-1]
	g.calls = append(g.calls, c)

	c.program = g
	c.request = r
	c.err = nil
	c.resume()
}

func (c *call) serve(yield func(struct{}) bool) {
	c.yield = yield

	for more := true; more; more = yield(struct{}{}) {
		g := c.program
		value, err := g.Perform(c, c.request.What, c.report)
		c.answer(routine.Answer{ID: c.request.ID, Value: value, Err: err})

		g.calls = slices.DeleteFunc(g.calls, func(other *call) bool { return other == c })
		c.process.idle = append(c.process.idle, c)
	}
}

func (c *call) resume() {
	c.resumed++
	c.next()
}

func (c *call) cancel() {
	c.err = context.Canceled
	c.resume()
}

// answer gives the machine an answer in an event of its own.
func (c *call) answer(a routine.Answer) {
	g := c.program
	g.unanswered = append(g.unanswered, a)

	if len(g.unanswered) == 1 {
		c.process.after(0, func() { c.process.step(g, routine.Input{}) })
	}
}

// report passes a partial answer to the machine, and waits for its reply.
func (c *call) report(part any) error {
	if c.err != nil {
		return c.err
	}

	c.answer(routine.Answer{ID: c.request.ID, Value: part, Partial: true})
	c.yield(struct{}{})

	return cmp.Or(c.err, c.reply)
}

// wait lets virtual time pass for a request, and returns an error if its context ends.
func wait(ctx context.Context, d time.Duration) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	c := callOf(ctx)
	if deadline, ok := ctx.Deadline(); ok {
		d = min(d, deadline.Sub(c.process.Now()))
	}

	resumed := c.resumed
	c.process.after(d, func() {
		if c.resumed == resumed {
			c.resume()
		}
	})
	c.yield(struct{}{})

	return ctx.Err()
}
