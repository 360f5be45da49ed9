package liveness

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func (w *world) wantAbsent(when string, want ...string) {
	w.t.Helper()

	if got := absentAt(w.all[0]); !slices.Equal(got, want) {
		w.t.Fatalf("%s: got absent %v, want %v", when, got, want)
	}
}

func (w *world) wantProposal(when string, want bool) {
	w.t.Helper()

	if got := w.proposal(w.all[0]) != nil; got != want {
		w.t.Fatalf("%s: got a proposal: %t, want %t", when, got, want)
	}
}

func TestTwoMissedCallsMakeAnAbsence(t *testing.T) {
	w := newWorld(t, Every, 0, equals(4)...)
	w.pass(Every)

	w.all[1].off = true
	w.all[2].hangs = true
	w.all[3].silent = true

	w.pass(Every)
	w.wantAbsent("after one call")

	first := w.clock()

	w.pass(Every)
	w.wantAbsent("after two", "m1", "m2", "m3")

	if got := w.all[0].roll.Report().Absent; got[0].Since != first || got[1].Answers || !got[2].Answers {
		t.Errorf("got %+v, want them absent since %d, and only m3 answering", got, first)
	}

	w.all[1].off = false
	w.pass(Every)
	w.wantAbsent("after a return", "m2", "m3")
}

func TestTheHeaviestFailFirstInTheMargin(t *testing.T) {
	for _, c := range []struct {
		weights     []uint16
		off, margin int
		quorum      bool
	}{
		{equals(1), 0, 0, true}, {equals(4), 0, 1, true}, {equals(7), 1, 1, true}, {equals(7), 2, 0, true},
		{equals(7), 3, 0, false}, {[]uint16{1, 1, 1, 1, 1, 1, 3}, 0, 0, true}, {[]uint16{5, 1, 5, 5, 5}, 1, 1, true},
	} {
		w := newWorld(t, Every, 0, c.weights...)
		for _, v := range w.all[1 : 1+c.off] {
			v.off = true
		}

		w.pass(2 * Every)

		if got := w.all[0].roll.Report(); got.Margin != c.margin || got.Quorum != c.quorum {
			t.Errorf("got margin %d and quorum %t, want %+v", got.Margin, got.Quorum, c)
		}
	}
}

func TestNoMarginExceedsTheLinks(t *testing.T) {
	w := newWorld(t, Every, 0, equals(7)...)
	w.pass(2 * Every)

	for lost, want := range []Report{{Quorum: true, Margin: 2}, {Quorum: true, Margin: 1}, {Quorum: true}, {}} {
		own := w.all[0].roll
		got := own.Report().Within(func(key intent.Key) bool { return network.IndexOf(own.facts.Members, key) < 7-lost })

		if got.Quorum != want.Quorum || got.Margin != want.Margin || len(got.Unlinked) != lost || len(got.Absent) > 0 {
			t.Errorf("without %d links: got %+v, want %+v and no absence", lost, got, want)
		}
	}
}

func TestAMemberWithoutALinkIsPresentWhileItVotes(t *testing.T) {
	w := newWorld(t, Every, 0, equals(4)...)
	w.all[0].routed = true
	w.all[1].routed = true

	heightAndPause := func(pause time.Duration) {
		w.busy = true
		w.pass(2 * Every)

		w.busy = false
		w.pass(pause)
	}

	heightAndPause(50 * time.Minute)
	w.wantAbsent("between two heights")
	heightAndPause(62 * time.Minute)
	w.wantAbsent("after an idle hour", "m1")
	heightAndPause(0)
	w.wantAbsent("after its next vote")

	w.all[1].off = true

	heightAndPause(0)
	w.wantAbsent("after votes of the others alone", "m1")
}

func TestALargeCommitteeAsksInTurns(t *testing.T) {
	const calls = 100

	w := newWorld(t, Every, 0, equals(21)...)
	w.all[1].silent = true
	w.pass(10 * Every)

	w.questions = 0
	w.pass(calls * Every)

	if got := w.questions; got > 21*calls*3 {
		t.Errorf("got %d questions, want at most three for each member and call", got)
	}

	w.all[2].off = true
	w.all[3].hangs = true

	w.pass(8 * Every)
	w.wantAbsent("after four minutes", "m1", "m2", "m3")
}

func TestAChangeWaitsUntilItLeavesAQuorum(t *testing.T) {
	for name, state := range map[string]func(*volunteer) *bool{
		"off":    func(v *volunteer) *bool { return &v.off },
		"hangs":  func(v *volunteer) *bool { return &v.hangs },
		"silent": func(v *volunteer) *bool { return &v.silent },
		"lags":   func(v *volunteer) *bool { return &v.lags },
	} {
		w := newWorld(t, Every, 0, equals(4)...)
		w.busy = true
		w.step(10 * time.Second)

		*state(w.all[3]) = true
		w.moved = w.all[2]

		w.step(time.Second)
		w.wantProposal(name+", a second after its last vote", false)

		if got := w.all[0].roll.Missing(); !got[w.all[3].Key] || got[w.all[1].Key] {
			t.Errorf("%s: got missing %v, want only m3", name, got)
		}

		*state(w.all[3]) = false

		w.step(time.Second)
		w.step(time.Second)
		w.wantProposal(name+", after its return", true)

		w.now += time.Minute
		w.wantProposal(name+", after the leader has slept", false)
	}
}

func TestOldAnswersClearNoChange(t *testing.T) {
	w := newWorld(t, Every, 0, equals(2)...)
	w.moved = w.add(1)
	w.moved.lags = true

	w.step(time.Second)
	w.wantProposal("while the candidate catches up", false)

	w.moved.lags = false
	w.all[1].hangs = true

	for range 3 {
		w.step(time.Second)
		w.wantProposal("with the candidate, but without a member", false)
	}
}

func TestAMemberThatCannotBeAskedMustVoteAfterTheApprovals(t *testing.T) {
	w := newWorld(t, Every, 0, equals(4)...)
	w.all[3].deaf = true

	w.busy = true
	w.pass(2 * Every)

	w.busy = false
	w.pass(4 * Every)
	w.wantAbsent("between two heights")

	w.busy = true
	w.step(time.Second)

	w.moved = w.all[2]
	w.step(time.Second)
	w.wantProposal("with earlier votes", false)
	w.step(time.Second)
	w.wantProposal("with a later vote", true)

	w.all[3].hangs = true
	w.step(oneRound)
	w.wantProposal("a round after its last vote", false)
}
