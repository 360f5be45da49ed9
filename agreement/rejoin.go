package agreement

import (
	"errors"
	"math"

	"github.com/phantom-paradox/paradox/intent"
)

// A member that has lost its votes of an instance is silent in it. If the others are not a quorum
// without it, it rejoins on their testimony (docs/decisions/0035-rejoining.md).

// The reasons why a silent member cannot rejoin on the testimony of the others.
var (
	ErrNotNeeded   = errors.New("the other members decide this height without it")
	ErrUnanswered  = errors.New("not every member has answered")
	ErrFewLogs     = errors.New("the members without their votes are a quorum, so no vote log shows what they decided")
	ErrViewIsOpen  = errors.New("a view in which it may have committed has not ended at every member")
	ErrLockUnknown = errors.New("a member's lock has not arrived")
)

// rejoinAhead is how many views above the highest witness a member rejoins. It can have sent a
// round change for the view after that one, and nothing for a later one.
const rejoinAhead = 2

// A Standing is a member's testimony on its own part in an instance.
type Standing struct {
	// Voting reports whether the member votes now.
	Voting bool
	// Witness reports whether it votes and has all its votes of the instance.
	Witness bool
	// Decided reports whether it has a certificate.
	Decided bool
	// View is its current view.
	View uint32
	// Prepared is one more than the highest view in which it has prepared, 0 if there is none.
	Prepared uint32
	// Locked is one more than the view of its lock, 0 if it has none.
	Locked uint32
}

// Standing returns this member's testimony.
func (m *Machine) Standing() Standing {
	s := Standing{Voting: m.votes(), Witness: m.votes() && m.floor == 0, Decided: m.decided != nil, View: m.view}
	for k := range m.own {
		if k.kind == Prepare {
			s.Prepared = max(s.Prepared, k.view+1)
		}
	}
	if m.lock != nil {
		s.Locked = m.lock.cert.View + 1
	}
	return s
}

// Rejoin lets a machine that was made with Config.Silent vote, if the standings of the other members
// show that its lost votes can do no harm. They must have been given after the last of those votes.
// Agreement then holds unless the members that lost their votes and those that lie are a quorum.
func (m *Machine) Rejoin(others map[intent.Key]Standing) ([]Effect, error) {
	if !m.cfg.Silent || m.cfg.Self == Observer {
		return nil, ErrNotNeeded
	}

	var voting, witnesses uint64
	var highest Standing
	lowest, answered := uint32(math.MaxUint32), 0
	for place, member := range m.cfg.Members {
		s, ok := others[member.Key]
		if !ok || place == m.cfg.Self {
			continue
		}

		answered++
		if s.Voting {
			voting += m.com.weight(place)
		}
		if s.Witness {
			witnesses += m.com.weight(place)
			lowest = min(lowest, s.View)
			highest = Standing{
				View: max(highest.View, s.View), Prepared: max(highest.Prepared, s.Prepared),
				Locked: max(highest.Locked, s.Locked), Decided: highest.Decided || s.Decided,
			}
		}
	}

	switch lock := m.highestLock(); {
	case m.com.quorum(voting) || highest.Decided || m.decided != nil:
		return nil, ErrNotNeeded
	case answered < len(m.cfg.Members)-1:
		return nil, ErrUnanswered
	case m.com.quorum(m.com.total - witnesses):
		return nil, ErrFewLogs
	case highest.Prepared > lowest || highest.View-lowest > 1 || highest.View > maxView-rejoinAhead:
		return nil, ErrViewIsOpen // the bound on the spread keeps a liar from sending it out of reach
	case highest.Locked > 0 && (lock == nil || lock.cert.View+1 < highest.Locked):
		return nil, ErrLockUnknown
	}
	return m.rejoin(highest.View), nil
}

// MakeWay enters the next view if the standings of the other members show that a silent one needs that to rejoin.
// While a third of the weight is silent, no quorum reaches a view, so its timer may never start.
func (m *Machine) MakeWay(others map[intent.Key]Standing) []Effect {
	own := m.Standing()
	silent, needed := uint64(0), own.Prepared
	for place, member := range m.cfg.Members {
		s, answered := others[member.Key]

		switch {
		case place == m.cfg.Self:
		case !answered || s.Witness && s.View < m.view:
			return nil // so no liar gets this member more than one view ahead of an honest witness
		case !s.Voting:
			silent += m.com.weight(place)
		case s.Witness:
			needed = max(needed, s.View, s.Prepared)
		}
	}

	if own.Witness && !own.Decided && !m.com.quorum(m.com.total-silent) && m.view < min(needed, maxView) {
		m.enter(m.view + 1)
		m.applyRules()
	}
	return m.take()
}

// RejoinUnproved lets a machine that was made with Config.Silent vote, whatever its lost votes were.
// It may contradict them, and then counts as Byzantine in this instance.
func (m *Machine) RejoinUnproved() []Effect {
	if !m.cfg.Silent || m.cfg.Self == Observer {
		return nil
	}
	return m.rejoin(min(m.view, maxView-rejoinAhead))
}

// rejoin adopts the highest known lock, and votes from the second view after the given one on.
func (m *Machine) rejoin(view uint32) []Effect {
	m.cfg.Silent, m.lock, m.floor = false, m.highestLock(), max(view+rejoinAhead, m.view)
	if m.lock != nil {
		m.floor = max(m.floor, m.lock.cert.View+1)
	}

	if m.started && m.decided == nil {
		m.enter(m.floor)
	}
	m.applyRules()
	return m.take()
}

// highestLock returns the highest lock that this member has, or that a round change has proved.
func (m *Machine) highestLock() *lock {
	highest := m.lock
	for i := range m.peers {
		for {
			s := m.peers[i].first(func(s *slot) bool {
				return s.vote.Kind == RoundChange && s.cert != nil && (highest == nil || s.cert.View > highest.cert.View)
			})
			if s == nil {
				break
			}
			highest = &lock{body: s.body, cert: *s.cert}
		}
	}
	return highest
}
