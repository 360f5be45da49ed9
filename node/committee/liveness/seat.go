package liveness

import (
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// lastVotes is how long after a member's death a step can still bring its votes.
	lastVotes = 4 * time.Second
	// oneRound is how far apart the votes of one round can arrive.
	oneRound = 10 * time.Second
	// idleExcuse is how long a member that is heard only through others stays present while nobody votes. After that
	// it is reported, since it cannot be told from one that has gone.
	idleExcuse = time.Hour
)

// A Count is the length of a member's absence. A node stores it.
type Count struct {
	Key intent.Key `json:"key"`
	// Since is the time of the first missed call, in unix seconds.
	Since int64 `json:"since"`
	// Missed is the sum of the intervals of all missed calls.
	Missed time.Duration `json:"missed"`
	// Counted is the part of Missed that counts towards a removal.
	Counted time.Duration `json:"counted"`
}

// A reply is the meaning of an answer. The zero value stands for none.
type reply struct{ answers, voting, inStep bool }

// denies reports whether the answer shows that its node cannot vote. That outweighs the node's votes, because one that
// stands still keeps asking for the next view.
func (r reply) denies() bool { return r.answers && !r.voting }

// A seat has what is known of one member or candidate.
type seat struct {
	Count

	linked bool
	// reply is the newest one over the present link.
	reply reply
	// callsLeft is the number of roll calls for which the reply stays valid. At 0, the next call asks again.
	callsLeft int
	// renewed is the height that this node was deciding when a vote last renewed the reply.
	renewed uint64
	// reachable is set while there is a link and no question has failed. Otherwise lostAt is since when it is not.
	reachable bool
	lostAt    time.Duration

	// voted is set if a vote has arrived since the last call, and votedAt is when the newest did.
	voted   bool
	votedAt time.Duration
	// indirect is set if it has voted although it cannot be asked.
	indirect bool
	// returning is set if it has voted after missed calls, and is to be asked at once.
	returning bool
}

func (s *seat) reset() { s.Count = Count{Key: s.Key} }

// relink forgets what came over the last link.
func (s *seat) relink(linked bool, now time.Duration) {
	s.linked = linked
	s.reachable = linked
	s.reply = reply{}
	s.callsLeft = 0
	s.lostAt = now
	s.indirect = false
	s.returning = false
}

// hear notes a vote that arrives during a height. It renews a good reply, so that a busy network asks nobody. It does
// so once per height, because votes that decide nothing show no progress.
func (s *seat) hear(now time.Duration, height uint64, lifetime int) {
	if s.linked && !s.reply.voting && s.Missed > 0 { // Its answer decides whether the absence has ended.
		s.Counted = 0
		s.returning = !s.reply.answers
	} else {
		s.reset()
	}

	s.voted = true
	s.votedAt = now
	s.indirect = !s.reachable && now-s.lostAt > lastVotes

	switch {
	case !s.reply.voting:
		s.callsLeft = 0
	case height > s.renewed:
		s.callsLeft = max(1, lifetime-1)
		s.renewed = height
	}
}

// take notes the result of a question.
func (s *seat) take(r reply, now time.Duration, lifetime int) {
	switch {
	case r.voting:
		s.reset()
	case r.answers: // It may only be waiting for a height after the loss of its disk, so people decide about it.
		s.Counted = 0
	case s.reachable:
		s.lostAt = now
	}

	if s.returning && !r.answers { // Its vote is all that is known.
		s.reset()
	}

	s.returning = false
	s.reply = r
	s.reachable = r.answers
	s.indirect = s.indirect && !r.answers
	s.callsLeft = lifetime

	if !r.voting && s.Missed == 0 { // One lost answer must not make an absence.
		s.callsLeft = 0
	}
}

// isPresent reports whether it is present at a call. lastVote is when any member last voted.
func (s *seat) isPresent(now, lastVote time.Duration) bool {
	votedLast := s.indirect && lastVote-s.votedAt < oneRound

	return (s.voted && !s.reply.denies()) || s.reply.voting || (votedLast && now-s.votedAt < idleExcuse)
}

// miss notes a missed call.
func (s *seat) miss(every time.Duration, clock int64, counts bool) {
	if s.Missed == 0 {
		s.Since = clock
	}

	s.Missed += every

	if counts && !s.reply.answers {
		s.Counted += every
	}
}
