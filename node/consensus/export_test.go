package consensus

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

// A Stepper is an engine without goroutines, which the simulator drives one input at a time.
type Stepper struct{ e *Engine }

// NewStepper returns an engine that hands its slow work to spawn. The simulator calls run when it likes,
// and then the done that run returns. Both do nothing if the work was cancelled meanwhile.
func NewStepper(ctx context.Context, cfg Config, spawn func(run func() (done func()))) (*Stepper, error) {
	e, err := New(cfg)
	if err != nil {
		return nil, err
	}

	s := &Stepper{e}
	e.catchUp.detach = func(work func()) { work() }
	e.spawn = func(in *scope, work job) {
		ctx := in.ctx
		spawn(func() func() {
			if ctx.Err() != nil {
				return func() {}
			}

			done := work(ctx)
			return func() {
				if ctx.Err() == nil {
					s.input(done)
				}
			}
		})
	}
	e.begin(ctx)
	return s, nil
}

func (s *Stepper) input(fn func()) {
	if s.Err() == nil {
		fn()
		s.e.step()
	}
}

func (s *Stepper) Receive(a Arrival) { s.input(func() { s.e.receive(a) }) }
func (s *Stepper) VaultChanged()     { s.input(s.e.follow) }
func (s *Stepper) PoolChanged()      { s.input(s.e.upkeep.poolChanged) }
func (s *Stepper) Tick()             { s.input(func() {}) }
func (s *Stepper) Alarm() time.Time  { return s.e.alarm }
func (s *Stepper) Paused() bool      { return s.e.pause.isActive }
func (s *Stepper) Stop()             { s.e.end() }

func (s *Stepper) Standing() (ledger.Instance, agreement.Standing) { return s.e.machine.Standing() }

func (s *Stepper) Err() error {
	if s.e.endsWith(s.e.failed) {
		return s.e.failed
	}
	return nil
}
