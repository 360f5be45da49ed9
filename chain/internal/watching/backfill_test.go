package watching

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

// A silence is a replayer that lacks one event, among peers that never answer.
type silence struct {
	*replayer

	machine *Machine
	good    []observation
	now     time.Time
}

func newSilence(t *testing.T) *silence {
	w := reopened(t, &memoryLog{})
	r := w.replayer
	r.cfg.Peers = true
	r.cfg.AskedPeers = func(error) {}

	return &silence{replayer: r, machine: w, good: []observation{{cut: ledger.Cut{Number: 1}}}, now: start}
}

// timeOf returns how long a routine takes.
func (s *silence) timeOf(do func(*routine.Scope)) time.Duration {
	began := s.now

	s.machine.routines.Start(do)

	for {
		out := s.machine.routines.Step(routine.Input{Now: s.now})
		if out.Done {
			return s.now.Sub(began)
		}

		s.now = out.Wake
	}
}

// poll lets a second pass, and returns how long a poll waits for peers when its long list ends in a shortfall.
func (s *silence) poll(end shortfall) time.Duration {
	s.now = s.now.Add(time.Second)

	return s.timeOf(func(sc *routine.Scope) {
		_, _ = s.overtake(sc, s.good)
		_ = s.fallBack(sc, s.good, end)
	})
}

// A pruned endpoint lists many transactions in every poll. If the brief request that this causes started the pause of
// the patient one, a peer that needs more than overtakeWait could never supply the events.
func TestABriefRequestToPeersDoesNotSuppressThePatientOne(t *testing.T) {
	s := newSilence(t)
	overtake := func(sc *routine.Scope) { _, _ = s.overtake(sc, s.good) }

	if got := s.timeOf(overtake); got != overtakeWait {
		t.Errorf("the brief request: got a wait of %v, want %v", got, overtakeWait)
	}

	if got := s.timeOf(overtake); got != 0 {
		t.Errorf("a second brief request: got a wait of %v, want none", got)
	}

	if got := s.timeOf(func(sc *routine.Scope) { _, _ = s.backfill(sc, s.good) }); got < pageWait {
		t.Errorf("the patient request: got a wait of %v, want %v or more", got, pageWait)
	}
}

// Each transaction that an endpoint cannot show takes several failed polls before it is set aside.
func TestSlowPeersDoNotHoldUpEveryRetryOfAnEndpoint(t *testing.T) {
	const polls = 100

	s := newSilence(t)
	patient := 0

	for range polls {
		if s.poll(shortfall{failure: errors.New("internal error")}) >= pageWait {
			patient++
		}
	}

	if patient < 2 || patient > polls/10 {
		t.Errorf("peers got their full time in %d of %d polls, want 2 to %d", patient, polls, polls/10)
	}
}
