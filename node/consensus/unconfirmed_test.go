package consensus

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/settle"
)

// jobTap is a settler that only reports its jobs.
type jobTap struct {
	Settler
	jobs chan settle.Job
}

func (s jobTap) Submit(j settle.Job) error {
	s.jobs <- j
	return nil
}

func TestTheSettlerIsToldWhetherAHeightHasConfirmations(t *testing.T) {
	for name, confirmed := range map[string]bool{"with": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 1)
			jobs := make(chan settle.Job, 1)
			s.change(func() { s.Settler = jobTap{s.Settler, jobs} })
			if confirmed {
				s.confirmed(s.payment(1))
			} else {
				s.lag()
				s.payment(1)
				s.pass(testTick)
				s.wait("the header is free", func() bool { return s.union().Closed() })
			}

			s.pass(testWindow)
			if got := (<-jobs).Unconfirmed; got == confirmed {
				t.Errorf("got Unconfirmed %t, want %t", got, !confirmed)
			}
		})
	}
}
