package consensus

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// A round does not walk through views while its pool has only what no batch can take: here a payment without funds.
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

// start starts the round although nothing waits, as a change of the members that lapses at once would.
func (m *member) start() {
	facts := m.facts()
	facts.ChangeWaits, facts.Proposable = true, facts.Gate
	effects, _ := m.machine.Advance(facts)
	m.perform(effects)
}

// staysInItsView starts the round, and lets the time of its view pass several times.
func (m *member) staysInItsView() {
	m.t.Helper()
	m.wait("the round has started", func() (started bool) {
		m.do(func() {
			if op := m.proposable(); op != nil && op.Cut() == m.follower.gate.Cut() {
				m.start()
			}
			started = !m.machine.Status().Started.IsZero()
		})
		return started
	})

	for hours := range 4 {
		m.do(func() {
			facts := m.facts()
			facts.Now = facts.Now.Add(time.Duration(hours+1) * time.Hour)
			effects, _ := m.machine.Advance(facts)
			m.perform(effects)
		})
		m.wait("the pool is netted", func() (done bool) {
			m.do(func() { done = !m.isWorking() })
			return done
		})
	}

	if got := m.Status.Status().View; got > 0 {
		m.t.Errorf("a round without a payment that has funds: got view %d, want 0", got)
	}
}

// A change of the members waits while a quorum that can vote has approved it. This member proposes it only
// if its own operator is among them.
func TestTheMachineLearnsWhoWantsAChangeOfTheMembers(t *testing.T) {
	m := newMember(t, 4)
	m.wallets()
	m.do(func() {
		m.approve(1, 2, 3)
		m.wantChange("the others approve", true, false)

		hung := m.File.Members[2].Key
		m.perform([]height.Effect{height.Mark{Member: hung, Until: time.Now().Unix() + 3600}})
		m.wantChange("one of them hangs", false, false)
		m.perform([]height.Effect{height.Mark{Member: hung}})
		m.wantChange("it is heard again", true, false)

		m.approve(0)
		m.wantChange("all approve", true, true)
	})
}

func (m *member) wantChange(when string, waits, proposes bool) {
	m.t.Helper()
	if f := m.facts(); f.ChangeWaits != waits || f.ProposesChange != proposes {
		m.t.Errorf("%s: got waits %t, proposes %t; want %t, %t", when, f.ChangeWaits, f.ProposesChange, waits, proposes)
	}
}

// approve adds the approvals of members' operators for the last member to leave.
func (m *member) approve(places ...int) {
	m.t.Helper()
	now, leaves := time.Now().Unix(), m.File.Members[3].Key
	approval := membership.Approval{Change: membership.Change{Remove: &leaves}, Made: now, Expires: now + 3600}
	for _, i := range places {
		signed := membership.Sign(m.keys[i].Key, m.Network, approval)
		m.must(m.Executor.Approvals.(*membership.Approvals).Add(signed, membership.Committee{Members: m.File.Members}, now))
	}
}

// What fails at every attempt while its cause lasts, such as a disk that cannot be read, makes one line.
func TestARepeatedFailureMakesFewLines(t *testing.T) {
	var log bytes.Buffer
	var failures failurelog.Failures
	c := timedLog{Clock: time.Now, Logger: slog.New(slog.NewTextHandler(&log, nil))}
	for range 40 {
		c.logRepeated(t.Context(), &failures, "no proposal could be built", errors.New("the disk cannot be read"))
	}
	if got := strings.Count(log.String(), "no proposal could be built"); got != 1 {
		t.Errorf("lines after 40 failures: got %d, want 1", got)
	}
}
