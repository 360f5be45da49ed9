package liveness

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// fewestMembers is the smallest committee in which a member can fail.
	fewestMembers = 4
	// floorMemory is how long a past committee bounds the removals, in seconds.
	floorMemory = 365 * 24 * 3600
	// longestPause is the time after a change in which nothing is approved, so that people can step in.
	longestPause = 24 * time.Hour
	// maxRemovals bounds the different removals of an epoch. It leaves the operator half of its eight approvals.
	maxRemovals = 4
	// headStart is the number of calls for which only the first due member's removal is approved. When many vanish at
	// once, the nodes would otherwise spend their approvals on different ones.
	headStart = 20

	// approvalLife is how long an approval holds, in seconds. It is renewed after half of that.
	approvalLife = 3600
	// backdate is how much earlier an approval is dated, in seconds. The later of two counts, so one that the operator
	// has just signed wins, also while it is still on its way from another node.
	backdate = 60
)

// A Term is the span of an approval in unix seconds. An empty one withdraws it, and the zero value stands for none.
type Term struct {
	Made    int64 `json:"made"`
	Expires int64 `json:"expires"`
}

func (t Term) holds(clock int64) bool { return t.Made < t.Expires && clock < t.Expires }

// A Removal is an approval to sign, or its withdrawal.
type Removal struct {
	Key  intent.Key `json:"key"`
	Term Term       `json:"term"`
	// Replaces is the node's previous term, which stays in force if the node crashes before it signs.
	Replaces Term `json:"replaces"`
}

// A PastCommittee is the committee of an earlier epoch.
type PastCommittee struct {
	Weight uint32
	// Ended is the time of the change that ended it, in unix seconds.
	Ended int64
}

// A History has the committees of all earlier epochs.
type History struct {
	Past []PastCommittee
	// Clock is a time that has certainly come, in unix seconds.
	Clock int64
}

// Allows reports whether the floor and the pause after a change allow the removal of a member.
func (h History) Allows(members []network.Member, leaves network.Member, after time.Duration) bool {
	total := network.Total(members)
	largest := total

	for _, c := range h.Past {
		age := h.Clock - c.Ended
		if age < int64(min(after, longestPause)/time.Second) {
			return false
		}

		if age <= floorMemory {
			largest = max(largest, c.Weight)
		}
	}

	return len(members) > fewestMembers && 2*(total-uint32(leaves.Weight)) > largest
}

// A Policy is what a Remover decides by, besides the roll.
type Policy struct {
	// After is the counted absence from which a removal is approved. 0 approves none.
	After time.Duration
	// Held has the approvals of removals that the node holds of its own key, also expired and withdrawn ones.
	Held map[intent.Key]Term
	// History is called only if a member is due. ok is false while a past epoch is not proved.
	History func() (h History, ok bool)
}

// A Remover tells the node's own approvals of an epoch from its operator's, which have the same key and form. The node
// stores it before it signs. If it is lost, they all count as the operator's.
type Remover struct {
	Epoch uint32 `json:"epoch"`
	// Signed has the newest approval or withdrawal of each removal.
	Signed []Removal `json:"signed"`
	// Vetoed has the removals that the operator has withdrawn. It outlasts the withdrawals, which nodes forget.
	Vetoed []intent.Key `json:"vetoed"`
}

// Decide returns what to sign after a step of the roll.
func (x *Remover) Decide(r *Roll, p Policy) (out []Removal) {
	f := &r.facts
	if f.Own.Epoch < x.Epoch || !r.isMember(r.self) {
		return nil
	}

	if f.Own.Epoch > x.Epoch {
		*x = Remover{Epoch: f.Own.Epoch}
	}

	isFirst := true

	for _, m := range f.Members {
		held := p.Held[m.Key]
		x.noteVeto(m.Key, held)

		if slices.Contains(x.Vetoed, m.Key) || (x.isOperators(m.Key, held) && held.holds(f.Clock)) {
			continue
		}

		overdue := r.seats[m.Key].Counted - p.After
		isDue := p.After > 0 && overdue >= 0
		hasTurn := isFirst || overdue >= headStart*r.every
		made := max(f.Clock-backdate, held.Made+1)

		switch {
		case !isDue && held.holds(f.Clock):
			out = append(out, x.note(Removal{Key: m.Key, Term: Term{Made: made, Expires: made}, Replaces: held}))
		case isDue && r.calling && r.countsAbsences && x.hasSlot(m.Key, hasTurn) && p.allows(f.Members, m):
			isFirst = false

			if !held.holds(f.Clock + approvalLife/2) {
				out = append(out, x.note(Removal{Key: m.Key, Term: Term{Made: made, Expires: made + approvalLife}, Replaces: held}))
			}
		}
	}

	return out
}

func (p Policy) allows(members []network.Member, leaves network.Member) bool {
	h, ok := p.History()

	return ok && h.Allows(members, leaves, p.After)
}

func (x *Remover) indexOf(key intent.Key) int {
	return slices.IndexFunc(x.Signed, func(s Removal) bool { return s.Key == key })
}

// hasSlot reports whether a removal is among the epoch's, or can be added to them.
func (x *Remover) hasSlot(key intent.Key, mayAdd bool) bool {
	return x.indexOf(key) >= 0 || (mayAdd && len(x.Signed) < maxRemovals)
}

// isOperators reports whether the operator has signed what the node holds.
func (x *Remover) isOperators(key intent.Key, held Term) bool {
	i := x.indexOf(key)
	isOwn := i >= 0 && (held == x.Signed[i].Term || held == x.Signed[i].Replaces)

	return held != Term{} && !isOwn
}

func (x *Remover) noteVeto(key intent.Key, held Term) {
	if held.Made == held.Expires && x.isOperators(key, held) && !slices.Contains(x.Vetoed, key) {
		x.Vetoed = append(x.Vetoed, key)
	}
}

func (x *Remover) note(r Removal) Removal {
	if i := x.indexOf(r.Key); i >= 0 {
		x.Signed[i] = r
	} else {
		x.Signed = append(x.Signed, r)
	}

	return r
}
