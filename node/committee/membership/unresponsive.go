package membership

import "github.com/phantom-paradox/paradox/intent"

// MarkUnresponsive notes that a member said nothing in a view in which a change was proposed, although it is connected: its process hangs. The member
// counts as offline until it is heard again, or until a time in unix seconds, since a quiet network gives it nothing to say.
func (s *Approvals) MarkUnresponsive(member intent.Key, until int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unheard[member] = until
}

// MarkResponsive notes that a member takes part in the rounds.
func (s *Approvals) MarkResponsive(member intent.Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.unheard, member)
}

// votes reports whether a member can vote now, as far as this node knows.
func (s *Approvals) votes(member intent.Key, clock int64) bool {
	s.mu.Lock()
	hangs := clock < s.unheard[member]
	s.mu.Unlock()
	return !hangs && s.live(member)
}
