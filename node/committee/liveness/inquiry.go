package liveness

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// recheck is how often everybody is asked again while a cleared change has not been made.
	recheck = 2 * time.Second
	// verdictLife is how long a verdict clears a change, in seconds. It outlasts a recheck with its timeouts, but not
	// the sleep of a machine.
	verdictLife = 10
	// backoffShare is the share of its age for which an inquiry pauses while all changes wait.
	backoffShare = 4
)

// A Change is a change of the members.
type Change struct {
	ID intent.Hash
	// Members are those after the change.
	Members []network.Member
}

// An inquiry finds out whether the wanted changes leave a quorum. It begins anew when they or the links change.
type inquiry struct {
	began, due time.Duration
	// running is set if the current step belongs to it.
	running bool
	// allBlocked is set while no wanted change would leave a quorum. That can last for weeks, so the inquiry then
	// asks only those who are not ready.
	allBlocked bool
	verdict    Verdict
}

// A Verdict is the result of an inquiry. The zero value clears nothing.
type Verdict struct {
	epoch   uint32
	clock   int64
	cleared []intent.Hash
}

// Clears reports whether a leader may propose a change at a time in unix seconds.
func (v Verdict) Clears(epoch uint32, change intent.Hash, clock int64) bool {
	return v.epoch == epoch && max(clock-v.clock, v.clock-clock) <= verdictLife && slices.Contains(v.cleared, change)
}

// IsEmpty reports whether it clears no change at any time.
func (v Verdict) IsEmpty() bool { return len(v.cleared) == 0 }

// Verdict returns the result of the newest inquiry.
func (r *Roll) Verdict() Verdict { return r.inquiry.verdict }

// isReady reports whether a member or candidate could vote in the next epoch.
func (r *Roll) isReady(key intent.Key) bool {
	s := r.seats[key]
	if !r.isMember(key) {
		return s.reply.inStep
	}

	justVoted := s.votedAt > r.wantedAt && r.facts.Now-s.votedAt < oneRound

	return (s.reply.voting && s.reply.inStep) || (s.indirect && justVoted)
}

func (r *Roll) endInquiry() {
	f := &r.facts
	q := &r.inquiry

	var cleared []intent.Hash

	for _, c := range f.Wanted {
		if isQuorum(c.Members, r.isReady) {
			cleared = append(cleared, c.ID)
		}
	}

	switch {
	case cleared == nil:
		q.allBlocked = true
		q.verdict = Verdict{}
		q.due = f.Now + min((f.Now-q.began)/backoffShare, r.every)
	case q.allBlocked: // The others' answers are old, so the next step asks everybody.
		q.allBlocked = false
	default:
		q.verdict = Verdict{epoch: f.Own.Epoch, clock: f.Clock, cleared: cleared}
		q.due = f.Now + recheck
	}
}
