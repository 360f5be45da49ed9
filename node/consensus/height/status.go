package height

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A Status describes a machine. Callers must not change what it points to.
type Status struct {
	// State is the settled state on which the height stands, and Instance that of its header. State is nil
	// outside a height.
	State    *ledger.State
	Instance ledger.Instance
	// Union has the decided slices. It is nil on a network without a window.
	Union *ledger.Union

	// InRound reports whether there is a round. The other fields are zero without one.
	InRound bool
	Round   ledger.Instance
	Members []network.Member
	// Place is that of this node in Members, or agreement.Observer.
	Place  int
	View   uint32
	Leader intent.Key
	Phase  agreement.Phase
	// Started is when there was something to decide, or zero. ByRequest is set if that was a withdrawal request.
	Started   time.Time
	ByRequest bool

	// Silent is set if this node casts no vote in the round. Replays and Follows are two of the reasons: it
	// has stored the slice's certificate, or its vote log is ahead of the slice.
	Silent, Replays, Follows bool

	// Proposals are those that this node has executed.
	Proposals []*Proposal
	// Checks is the number of proposals without a verdict. Held of them wait for Retry.
	Checks, Held int
	// Decision is nil while the round is open.
	Decision *Decision
	// Stuck is why the decision cannot be executed, unless that is a matter of time.
	Stuck error
}

// Status returns the machine's status.
func (m *Machine) Status() (s Status) {
	if h := m.height; h != nil {
		s = Status{State: h.State, Instance: h.inst, Union: h.union()}
	}

	r := m.round
	if r == nil {
		return s
	}

	own := r.agreement.Status()
	return Status{
		State: s.State, Instance: s.Instance, Union: s.Union,
		InRound: true, Round: r.inst, Members: r.members, Place: r.place, View: r.view, Leader: r.leader, Phase: own.Phase,
		Started: r.started, ByRequest: r.byRequest, Silent: own.Silent, Replays: r.replays, Follows: r.follows,
		Proposals: r.good, Checks: len(r.checks), Held: r.held(), Decision: r.decision, Stuck: r.stuck,
	}
}

// IsMember reports whether this node has a seat in the round.
func (s *Status) IsMember() bool { return s.InRound && s.Place != agreement.Observer }

// Provisional reports whether the height's header is decided.
func (s *Status) Provisional() bool { return s.Decision != nil && s.Round == s.Instance }

// Confirming reports whether the height has confirmed intents and can take more.
func (s *Status) Confirming() bool {
	return s.Union != nil && !s.Union.Closed() && len(s.Union.Intents()) > 0
}

// Standing returns this member's testimony on the current round, and zero values if there is none.
func (m *Machine) Standing() (ledger.Instance, agreement.Standing) {
	if m.round == nil {
		return ledger.Instance{}, agreement.Standing{}
	}
	return m.round.inst, m.round.agreement.Standing()
}

// WindowEnd returns the time, in unix seconds, that an intent must outlast to be confirmed in this height.
// ok is false if the next intents go into a header, which has the time of the clock.
func (m *Machine) WindowEnd(now time.Time) (end int64, ok bool) {
	if m.height == nil || m.height.window == nil {
		return 0, false
	}

	u := m.height.window.union
	if len(u.Intents()) > 0 { // no member checks the time of an empty slice
		return u.Time(), true
	}
	return m.height.dueTime(now), !u.Closed()
}
