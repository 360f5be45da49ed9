package consensus

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// On a quiet network the first request starts a height at once, and the next one after max_wait_ms.
func TestRequestsStartHeightsAtABoundedRate(t *testing.T) {
	t.Parallel()
	const maxWait = time.Hour
	m := newMemberOf(t, 1, func(f *network.File) {
		f.Params.MaxWait, f.WithdrawDelay, f.Time = maxWait.Milliseconds(), 24*3600, f.Time-2*3600
	})
	owner, _ := m.wallets()
	settles := func(height uint64) {
		t.Helper()
		m.wait("a height knows the request", func() (ok bool) {
			m.do(func() { ok = m.Engine.settled.Height() == height })
			return ok
		})
	}

	m.vault.RequestItem(intent.Key{7}, owner.Public)
	settles(1)

	m.vault.RequestItem(intent.Key{8}, owner.Public)
	m.wait("the second request can be proposed", func() (ok bool) {
		m.do(func() { op := m.proposable(); ok = height.HasRequests(op) && height.HasRequests(m.follower.gate) })
		return ok
	})
	m.do(func() {
		facts := m.facts()
		facts.Now = m.Engine.settled.decided.Add(maxWait)
		if got := m.advance(); !got.Equal(facts.Now) || !m.machine.Status().Started.IsZero() {
			t.Errorf("got a round for the second request, or the alarm %s; want it to wait until %s", got, facts.Now)
		}

		effects, _ := m.machine.Advance(facts)
		m.perform(effects)
	})
	settles(2)
}

func TestARoundIsNeedlessOnlyWithoutItsRequest(t *testing.T) {
	t.Parallel()
	m := newMemberOf(t, 4, func(f *network.File) { f.WithdrawDelay = 3600 })
	owner, _ := m.wallets()
	m.vault.RequestItem(intent.Key{7}, owner.Public)
	m.wait("the round has started", func() bool { return !m.Status.Status().Started.IsZero() })

	m.do(func() {
		status, round := *m.Status.Status(), m.machine.Status()
		if status.Needless {
			t.Error("got a needless round while its request is open, want one that can be overdue")
		}

		status.Opening = nil // It has no requests.
		if status.describeRound(&round); !status.Needless {
			t.Error("got a round that can be overdue without its request, want a needless one")
		}
	})
}
