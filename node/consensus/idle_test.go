package consensus

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/membership"
)

// A round whose intents have expired does not walk through views, each longer than the one before: the next payment would wait for a leader that is
// offline.
func TestAnIdleRoundStaysInItsView(t *testing.T) {
	m := newMember(t, 4)
	m.wallets()
	m.do(func() {
		m.start()
		now := time.Now()
		end := now.Add(4 * (ms(m.File.Params.ViewTimeout) + ms(m.File.Params.BundleAge))) // four times as long as view 0 lasts
		for ; now.Before(end); now = now.Add(25 * time.Millisecond) {
			m.fire(now)
		}
		if got := m.round.machine.Status().View; got > 0 {
			t.Errorf("an idle round is at view %d, want 0", got)
		}
	})
}

// Neither does a round whose pool has only what no batch can take now: here a payment without funds.
func TestARoundOfUnselectableIntentsStaysInItsView(t *testing.T) {
	m := newMember(t, 4)
	rich, poor := m.wallets()
	m.take(m.pay(poor, rich, 1000))
	m.staysInItsView()
}

// The oldest intents of a large pool are covered, and a newer one with a lower nonce holds them all up.
func TestAMisleadingSampleEndsNoView(t *testing.T) {
	m := newMember(t, 4)
	rich, poor := m.wallets()
	blocker := m.pay(rich, poor, 1<<40)
	var covered []*intent.Signed
	for range intent.MaxListLen {
		covered = append(covered, m.pay(rich, poor, 1))
	}

	m.do(func() { // the engine waits meanwhile, and cannot propose the first bundle alone
		m.take(covered...)
		m.take(blocker)
		m.wait("all are old enough", func() bool {
			return len(m.Pool.Proposable(time.Now().UnixMilli()-m.File.Params.BundleAge)) > len(covered)
		})
	})
	m.staysInItsView()
}

// staysInItsView starts the round, and lets the time of its view pass several times.
func (m *member) staysInItsView() {
	m.t.Helper()
	m.wait("the engine can propose", func() (ok bool) {
		m.do(func() { op := m.proposable(); ok = op != nil && op.Cut() == m.gate.Cut() })
		return ok
	})

	m.do(func() { m.start() })
	for range 4 {
		m.do(func() { m.fire(time.Now().Add(time.Hour)) })
		m.wait("the view's timer runs again", func() (runs bool) {
			m.do(func() {
				runs = slices.ContainsFunc(m.round.timers, func(t timer) bool { return t.timer.Kind == agreement.ViewTimer })
			})
			return runs
		})
	}

	m.do(func() {
		if got := m.round.machine.Status().View; got > 0 {
			m.t.Errorf("a round without a payment that has funds: got view %d, want 0", got)
		}
	})
}

// A change of the members that needs the vote of a member that is connected and says nothing costs one view. Then it waits until that member is
// heard again.
func TestAHungApproverCostsOneView(t *testing.T) {
	m := newMember(t, 4)
	m.wallets()
	now := time.Now()
	m.do(func() {
		m.approve(0, 1, 2)
		if !m.changeWaits() {
			t.Fatal("a quorum has approved a change: it does not wait to be proposed, want it to")
		}

		m.start()
		m.round.changeAt = now // a proposal that makes the change
		m.hear(1)
		m.fired(m.round.viewTimer())
		if m.round.view != 1 || m.changeWaits() {
			t.Errorf("member 2 said nothing in view 0: got view %d, the change is proposed again: %v, want 1, false", m.round.view, m.changeWaits())
		}

		m.hear(2)
		if !m.changeWaits() {
			t.Error("member 2 is heard again: the change is not proposed, want it to be")
		}
	})
}

// A leader whose operator has not approved a change of the members has nothing to propose in an empty market. It nets its pool once, however long
// the change waits for another leader; one whose operator has approved proposes the change.
func TestALeaderThatDoesNotApproveNetsOnce(t *testing.T) {
	for _, approves := range []bool{false, true} {
		m := newMember(t, 4)
		m.wallets()
		m.do(func() {
			m.approve(1, 2, 3)
			if approves {
				m.approve(0)
			}
			m.start()
		})

		again := false
		m.wait("the pool has been netted, and has nothing", func() (done bool) {
			m.do(func() {
				if m.round.building {
					return
				}
				m.proposable() // funds that it shows for the first time are news
				if approves {
					m.round.dryRun = dryRun{at: time.Now(), empty: true}
				}

				m.round.dryRun.restUntil = time.Time{} // no pause hides a build
				done = m.round.dryRun.empty && m.round.dryRun.at.After(m.tick.changed)
				m.lead()
				again = m.round.building
			})
			return done
		})
		if again != approves {
			t.Errorf("its operator approves: %v; nothing is new since the pool was netted: got another build %v, want %v", approves, again, approves)
		}
	}
}

// lead asks for a proposal, as the machine does when this member leads.
func (m *member) lead() {
	m.round.build = &agreement.Build{View: m.round.view}
	m.rebuild()
}

// approve adds the approvals of members' operators for the last member to leave.
func (m *member) approve(places ...int) {
	m.t.Helper()
	now, leaves := time.Now().Unix(), m.File.Members[3].Key
	for _, i := range places {
		a := membership.Sign(m.keys[i].Key, m.Network, membership.Approval{Change: membership.Change{Remove: &leaves}, Made: now, Expires: now + 3600})
		m.must(m.Executor.Approvals.(*membership.Approvals).Add(a, membership.Committee{Members: m.round.members}, now))
	}
}

// hear delivers a round change of another member.
func (m *member) hear(place int) {
	m.t.Helper()
	v := agreement.Vote{Kind: agreement.RoundChange, Instance: m.round.inst, View: 1, From: m.File.Members[place].Key}
	v.Sig = intent.Signature(ed25519.Sign(m.keys[place].Key, v.SigningBytes(m.Network)))
	m.receive(Arrival{Message: &agreement.Message{Vote: v}, At: time.Now().UnixMilli()})
}

// viewTimer returns the timer of the current view.
func (r *round) viewTimer() (found agreement.Timer) {
	for _, t := range r.timers {
		if t.timer.Kind == agreement.ViewTimer {
			found = t.timer
		}
	}
	return found
}

// What fails at every attempt while its cause lasts, such as a disk that cannot be read, makes one line, and another once it has lasted.
func TestARepeatedFailureMakesFewLines(t *testing.T) {
	m := newMember(t, 4)
	m.wallets()
	var log bytes.Buffer
	m.do(func() {
		was := m.Logger
		m.Logger = slog.New(slog.NewTextHandler(&log, nil))
		for range 40 {
			m.dryRunDone(m.round, time.Now(), batch.DryRun{}, errors.New("the disk cannot be read"))
			m.built(m.round, 0, time.Now(), nil, nil, errors.New("the disk cannot be read"))
		}
		m.Logger = was
	})

	for _, line := range []string{"the pool could not be netted", "no proposal could be built"} {
		if got := strings.Count(log.String(), line); got != 1 {
			t.Errorf("lines with %q after 40 failures: got %d, want 1", line, got)
		}
	}
}
