package liveness

import (
	"testing"
	"time"
)

func TestMembersThatAnswerWithoutProgressAreAbsent(t *testing.T) {
	for _, busy := range []bool{false, true} {
		w := newWorld(t, Every, 0, equals(4)...)
		w.busy = busy // The two then keep asking for the next view.
		w.pass(2 * Every)

		w.stall(w.all[2])
		w.stall(w.all[3])
		w.pass(3 * Every)
		w.wantAbsent("after 90 s", "m2", "m3")

		if got := w.all[0].roll.Report(); got.Quorum || !got.Absent[0].Answers {
			t.Errorf("got %+v, want no quorum, and members that answer", got)
		}

		w.all[2].stalled = nil
		w.pass(Every)
		w.wantAbsent("after a return", "m3")
	}
}

func TestVotesThatDecideNothingSpareNoQuestion(t *testing.T) {
	w := newWorld(t, Every, 0, equals(10)...)
	w.busy = true
	w.pass(2 * Every)

	w.questions = 0
	if w.pass(10 * Every); w.questions > 0 {
		t.Errorf("got %d questions while heights settle, want none", w.questions)
	}

	for _, v := range w.all[6:] {
		w.stall(v)
	}

	w.pass(6 * Every)
	w.wantAbsent("after three minutes", "m6", "m7", "m8", "m9")
}

func TestAMemberThatIsBehindCountsNeitherOnItselfNorOnItsLike(t *testing.T) {
	w := newWorld(t, Every, 0, equals(4)...)
	w.stall(w.all[0])
	w.stall(w.all[1])
	w.pass(4 * Every)
	w.wantAbsent("at one of the two", "m0", "m1")

	w.all[1].stalled = nil
	w.moved = w.all[2]
	w.step(time.Second)
	w.wantProposal("by the leader that is behind", false)
}

func TestAVoteEndsAnAbsenceOnlyIfTheMemberIsInStep(t *testing.T) {
	w := newWorld(t, Every, 0, equals(4)...)
	w.busy = true
	w.all[2].off = true
	w.all[3].hangs = true

	w.stall(w.all[3])
	w.pass(4 * Every)

	w.all[2].off = false
	w.all[3].hangs = false

	w.step(time.Second)
	w.wantAbsent("a second after both have voted", "m3")
}

func TestNobodyIsAbsentWhenSolanaHalts(t *testing.T) {
	w := newWorld(t, Every, 0, equals(4)...)
	w.halted = true
	w.stall(w.all[1])
	w.pass(time.Hour)
	w.wantAbsent("after an hour")
}

func TestAMemberThatIsBehindHoldsAChangeAndKeepsItsSeat(t *testing.T) {
	w := newWorld(t, Every, day, equals(5)...)
	w.stall(w.all[4])
	w.pass(day + time.Hour)

	if got := w.all[0].held; len(got) > 0 {
		t.Errorf("got the approvals %v, want none while it answers", got)
	}

	w.all[3].off = true
	w.moved = w.add(1)
	w.step(time.Second)
	w.wantProposal("that needs its vote, on a quiet network", false)
}
