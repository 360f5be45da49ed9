package agreement

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement/internal/mutation"
)

// Repetitions make up for lost messages. A committee that is merely slow looks the same to its members,
// and every node must receive and verify every repetition. So they become rarer as a view lasts and as
// the committee grows, and few members answer them at first.

const (
	// membersPerRebroadcast is the size of a committee that repeats after Timing.Rebroadcast. One of twice
	// that size waits twice as long, so a node hears about as many repetitions in any committee.
	membersPerRebroadcast = 7
	// maxDoublings is how often the pause between repetitions doubles within a view.
	maxDoublings = 3
	// firstAnswerers is how many members answer a round change or a first repetition with the decision.
	// Each further repetition doubles their number.
	firstAnswerers = 4
)

// armRepeat keeps a repeat timer running while there are votes to repeat or a member may lag behind.
func (m *Machine) armRepeat() {
	if m.repeating || m.broken(mutation.NoRebroadcast) {
		return
	}
	if m.decided == nil && len(m.ownOfView()) > 0 || len(m.answered) > 0 {
		m.repeating = true
		m.repeatSeq++
		m.emit(SetTimer{Timer{Kind: RepeatTimer, Seq: m.repeatSeq}, m.repeatPause()})
	}
}

// repeatPause returns the time until the next repetition.
func (m *Machine) repeatPause() time.Duration {
	t, size := m.cfg.Timing, (len(m.cfg.Members)+membersPerRebroadcast-1)/membersPerRebroadcast
	return max(t.Rebroadcast, min(t.Rebroadcast*time.Duration(size)<<m.doublings, t.Max))
}

// restartRepeats returns to the shortest pause, and voids the timer of a longer one.
func (m *Machine) restartRepeats() {
	if m.doublings > 0 {
		m.repeating, m.doublings = false, 0
	}
}

// repeat sends this member's messages of the view again, and allows new answers to members that lag behind.
func (m *Machine) repeat() {
	m.repeating = false
	clear(m.answered)
	m.answers++
	if m.decided != nil || m.silenced {
		return
	}

	m.doublings = min(m.doublings+1, maxDoublings)
	for _, msg := range m.ownOfView() {
		again := *msg
		again.Attempt++
		m.own[voteKey{msg.Kind, msg.View}] = &again
		m.emit(Broadcast{&again})
	}
}

// answersAttempt reports whether this member is among those that answer a laggard's message with this
// number of repetitions. They follow the first leader in the order of the members.
func (m *Machine) answersAttempt(attempt uint32) bool {
	n := len(m.cfg.Members)
	rank := (m.cfg.Self - m.leaderPlace(0) + n) % n
	return rank>>(max(attempt, 1)-1) < firstAnswerers
}
