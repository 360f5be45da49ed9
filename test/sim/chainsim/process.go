package chainsim

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/drive"
	"github.com/phantom-paradox/paradox/chain/routine"
)

var errKilled = errors.New("the process has ended")

// A Process drives the machines of one node from a start to a crash. It implements drive.Driver.
type Process struct {
	Env *Env
	// Clock returns the node's time.
	Clock func() time.Time
	// Stepped is called after each event of the process, and can kill it.
	Stepped func()

	// recentEvents and markEvents are the sizes of the watcher's index, or 0 for the defaults.
	recentEvents, markEvents uint16

	programs []*program
	// background is the one of them that spawn uses, or nil.
	background *program
	// idle has coroutines that can take a call. Their stacks have grown already.
	idle []*call
	dead bool
}

// A program is a machine with its requests under way.
type program struct {
	drive.Program

	calls []*call
	// unanswered has the answers that the next step gets.
	unanswered []routine.Answer
	alarm      time.Time
}

// Now implements drive.Driver.
func (p *Process) Now() time.Time { return p.Clock() }

// IndexSizes tells a watcher how many events to keep in memory, and how many older ones share a mark.
func (p *Process) IndexSizes() (recent, mark uint16) { return p.recentEvents, p.markEvents }

// Drive implements drive.Driver. It returns at once, and the program runs until Kill.
func (p *Process) Drive(_ context.Context, d drive.Program) {
	g := &program{Program: d}
	p.programs = append(p.programs, g)
	p.after(0, func() { p.step(g, routine.Input{}) })
}

// spawn runs a function beside the machines, as a request of a program that does nothing else.
func (p *Process) spawn(run func(context.Context)) {
	if p.background == nil {
		p.background = &program{Program: drive.Program{
			Step: func(routine.Input) routine.Output { return routine.Output{} },
			Perform: func(ctx context.Context, what any, _ func(any) error) (any, error) {
				what.(func(context.Context))(ctx)

				return nil, ctx.Err()
			},
		}}
		p.programs = append(p.programs, p.background)
	}

	p.after(0, func() { p.begin(p.background, routine.Request{What: run}) })
}

// exceeded returns the error of a context with a deadline, which is none if it is zero.
func (p *Process) exceeded(deadline time.Time) error {
	if deadline.IsZero() || p.Now().Before(deadline) {
		return nil
	}

	return context.DeadlineExceeded
}

// Poke passes on the signals that wait in the programs' channels.
func (p *Process) Poke() {
	for _, g := range p.programs {
		for i, signal := range g.Signals {
			if len(signal) > 0 {
				<-signal
				p.after(0, func() { p.step(g, routine.Input{Signals: 1 << i}) })
			}
		}
	}
}

// Kill ends all coroutines. No further request has an effect.
func (p *Process) Kill() {
	p.dead = true

	for _, g := range p.programs {
		for _, c := range slices.Clone(g.calls) {
			c.cancel()
		}

		// A write cannot be given up, and its answer may have been on its way.
		for answers := g.unanswered; ; {
			out := g.Step(routine.Input{Now: p.Clock(), Stop: true, Answers: answers})
			if len(out.Requests) == 0 {
				break
			}

			answers = nil
			for _, r := range out.Requests {
				answers = append(answers, routine.Answer{ID: r.ID, Err: errKilled})
			}
		}
	}

	for _, c := range p.idle {
		c.stop()
	}

	p.programs = nil
	p.idle = nil
}

// after schedules an event of the process.
func (p *Process) after(d time.Duration, do func()) {
	p.Env.After(d, func() {
		if !p.dead {
			do()
			p.Stepped()
		}
	})
}

// step steps a machine, and does what it asks for.
func (p *Process) step(g *program, in routine.Input) {
	in.Now = p.Clock()
	in.Answers = g.unanswered
	g.unanswered = nil

	out := g.Step(in)

	for _, r := range out.Requests {
		p.begin(g, r)
	}

	for _, r := range out.Replies {
		if c := g.call(r.ID); c != nil {
			c.reply = r.Err
			c.resume()
		}
	}

	for _, id := range out.Cancelled {
		if c := g.call(id); c != nil {
			c.cancel()
		}
	}

	if !out.Wake.IsZero() && (g.alarm.IsZero() || out.Wake.Before(g.alarm)) {
		g.alarm = out.Wake

		p.after(out.Wake.Sub(in.Now), func() {
			if g.alarm.Equal(out.Wake) {
				g.alarm = time.Time{}
				p.step(g, routine.Input{})
			}
		})
	}
}

// call returns the call of a request, or nil if it has ended.
func (g *program) call(id uint64) *call {
	if i := slices.IndexFunc(g.calls, func(c *call) bool { return c.request.ID == id }); i >= 0 {
		return g.calls[i]
	}

	return nil
}
