// Package drive gives the pure machines of package routine a clock, and performs their requests on goroutines. A
// simulator has a Driver of its own.
package drive

import (
	"context"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
)

// A Program is a machine with the effects of its requests.
type Program struct {
	// Step steps the machine. Its calls do not overlap.
	Step func(routine.Input) routine.Output
	// Perform answers a request. It passes partial answers to report, which returns the machine's reply.
	Perform func(ctx context.Context, what any, report func(part any) error) (any, error)
	// Signals are the channels of the signals 1 and 2. Each can be nil.
	Signals [2]<-chan struct{}
}

// A Driver runs programs.
type Driver interface {
	Now() time.Time
	// Drive runs a program until it is done, and stops it when ctx ends.
	Drive(ctx context.Context, p Program)
}

// OrReal returns d, or the driver of the real time if d is nil.
func OrReal(d Driver) Driver {
	if d == nil {
		return realTime{}
	}

	return d
}

type realTime struct{}

// Now implements Driver.
func (realTime) Now() time.Time { return time.Now() }

// Drive implements Driver. It returns when the goroutines of all requests have.
func (realTime) Drive(ctx context.Context, p Program) {
	r := &run{Program: p, calls: map[uint64]*call{}, answers: make(chan routine.Answer), over: make(chan struct{})}

	defer r.workers.Wait()
	defer r.abandon()

	for in := (routine.Input{}); ; {
		in.Stop = ctx.Err() != nil
		in.Now = time.Now()

		out := p.Step(in)
		r.perform(ctx, &out)

		if out.Done {
			return
		}

		stop := ctx.Done()
		if in.Stop {
			stop = nil
		}

		in = r.wait(stop, out.Wake)
	}
}

// A run is one call of Drive.
type run struct {
	Program

	calls   map[uint64]*call
	answers chan routine.Answer
	over    chan struct{} // over is closed when no more answers are taken.
	workers sync.WaitGroup
}

// A call is a request under way.
type call struct {
	cancel context.CancelFunc
	// replies has capacity for the only one that can be outstanding. It is closed when the call has ended.
	replies chan error
}

// perform does what a step asks for.
func (r *run) perform(ctx context.Context, out *routine.Output) {
	for _, request := range out.Requests {
		r.begin(ctx, request)
	}

	for _, reply := range out.Replies {
		if c := r.calls[reply.ID]; c != nil {
			c.replies <- reply.Err
		}
	}

	for _, id := range out.Cancelled {
		r.end(id)
	}
}

// begin performs a request on a goroutine of its own.
func (r *run) begin(ctx context.Context, request routine.Request) {
	ctx, cancel := contextOf(ctx, request.Deadline)
	c := &call{cancel: cancel, replies: make(chan error, 1)}
	r.calls[request.ID] = c

	report := func(part any) error {
		if err := ctx.Err(); err != nil {
			return err
		}

		r.send(routine.Answer{ID: request.ID, Value: part, Partial: true})

		// The machine may be reading the part, so the end of ctx alone does not end this wait.
		if err, replied := <-c.replies; replied {
			return err
		}

		return ctx.Err()
	}

	r.workers.Go(func() {
		value, err := r.Perform(ctx, request.What, report)
		r.send(routine.Answer{ID: request.ID, Value: value, Err: err})
	})
}

func contextOf(ctx context.Context, deadline time.Time) (context.Context, context.CancelFunc) {
	if deadline.IsZero() {
		return context.WithCancel(ctx)
	}

	return context.WithDeadline(ctx, deadline)
}

func (r *run) send(a routine.Answer) {
	select {
	case r.answers <- a:
	case <-r.over:
	}
}

// end cancels a call and forgets it.
func (r *run) end(id uint64) {
	if c := r.calls[id]; c != nil {
		c.cancel()
		close(c.replies)
		delete(r.calls, id)
	}
}

// abandon takes no more answers, and ends the calls that are open. A step that panics leaves some, and waiting for them
// would hide the panic.
func (r *run) abandon() {
	close(r.over)

	for id := range r.calls {
		r.end(id)
	}
}

// wait returns the next input. It has all answers that are there, so that none counts as late after a long step.
func (r *run) wait(stop <-chan struct{}, wake time.Time) (in routine.Input) {
	var alarm <-chan time.Time
	if !wake.IsZero() {
		alarm = time.After(time.Until(wake))
	}

	select {
	case a := <-r.answers:
		r.take(&in, a)
	case <-r.Signals[0]:
		in.Signals = 1
	case <-r.Signals[1]:
		in.Signals = 2
	case <-alarm:
	case <-stop:
	}

	for {
		select {
		case a := <-r.answers:
			r.take(&in, a)
		default:
			return in
		}
	}
}

func (r *run) take(in *routine.Input, a routine.Answer) {
	in.Answers = append(in.Answers, a)
	if !a.Partial {
		r.end(a.ID)
	}
}
