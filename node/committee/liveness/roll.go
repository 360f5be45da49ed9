package liveness

import (
	"maps"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// Every is the interval between two calls.
	Every = 30 * time.Second
	// askedPerCall bounds how many members a call asks on average. A question costs both sides 1.4 kB over TCP, so
	// asking all of 21 every time would cost each of them 5 GB a month.
	askedPerCall = 3
)

// Facts are what the node knows at the beginning of a step.
type Facts struct {
	// Now is a monotonic time, which schedules. Clock is in unix seconds, and only dates what is reported.
	Now   time.Duration
	Clock int64

	Members []network.Member
	// Own is what this node would answer, and Synced whether it follows the vault.
	Own    Answer
	Synced bool
	// Front is that of the node's [LagDetector]. By it, a node that is behind knows who else is.
	Front Progress

	// Linked reports whether there is a connection to a key.
	Linked func(intent.Key) bool
	// Voted has the members of which a new, valid vote has arrived since the last step, by any path.
	Voted map[intent.Key]bool
	// Wanted has the changes that a quorum has approved.
	Wanted []Change
}

// A Roll is one node's view of who is present. It is not safe for concurrent use.
type Roll struct {
	self  intent.Key
	every time.Duration

	facts Facts
	// seats has the members, and the candidates of the wanted changes.
	seats map[intent.Key]*seat
	// lastVote is when the newest vote of any member arrived.
	lastVote time.Duration

	nextCall time.Duration
	// calling is set if the step that has begun is a roll call, and asked has those whom that step asks.
	calling bool
	asked   []intent.Key
	// countsAbsences is set if the last call found this node voting and synced, with a quorum present. Otherwise the
	// fault may be this node's own, so no absence counts towards a removal.
	countsAbsences bool

	inquiry inquiry
	// wantedAt is when the list of wanted changes last changed.
	wantedAt time.Duration
}

// New returns a roll that continues the counts of an epoch. Its first call is one interval after the time 0.
func New(self intent.Key, every time.Duration, epoch uint32, counts []Count) *Roll {
	r := &Roll{self: self, every: every, nextCall: every, seats: map[intent.Key]*seat{}}
	r.facts.Own.Epoch = epoch

	for _, c := range counts {
		r.seats[c.Key] = &seat{Count: c}
	}

	return r
}

// Begin begins a step, and returns whom to ask. End must follow.
func (r *Roll) Begin(f Facts) []intent.Key {
	if r.observe(f) {
		r.inquiry = inquiry{began: f.Now, due: f.Now}
	}

	r.calling = r.isMember(r.self) && f.Now >= r.nextCall
	r.inquiry.running = len(f.Wanted) > 0 && f.Now >= r.inquiry.due
	r.asked = nil

	for key, s := range r.seats {
		if r.shouldAsk(key, s) {
			r.asked = append(r.asked, key)
		}
	}

	slices.SortFunc(r.asked, func(a, b intent.Key) int { return slices.Compare(a[:], b[:]) })

	return r.asked
}

// shouldAsk reports whether the step that has begun sends a question to a member or candidate.
func (r *Roll) shouldAsk(key intent.Key, s *seat) bool {
	if key == r.self {
		return false
	}

	// The host keeps dialling the members, so one without a link is unreachable. Asking a candidate dials it.
	if r.isMember(key) && !s.linked {
		return false
	}

	replyExpired := r.calling && s.callsLeft == 0
	neededByInquiry := r.inquiry.running && (!r.inquiry.allBlocked || !r.isReady(key))

	return replyExpired || neededByInquiry || s.returning
}

// End ends a step with the answers of those that have answered.
func (r *Roll) End(answers map[intent.Key]Answer) {
	for _, key := range r.asked {
		a, answered := answers[key]
		r.seats[key].take(r.judge(a, answered), r.facts.Now, r.replyLifetime())
	}

	if own := r.seats[r.self]; own != nil {
		own.take(r.judge(r.facts.Own, true), r.facts.Now, 0)
	}

	if r.calling {
		r.endCall()
	}

	if r.inquiry.running {
		r.endInquiry()
	}
}

// observe takes the facts of a step, and reports whether they outdate the inquiry.
func (r *Roll) observe(f Facts) (changed bool) {
	was := r.facts
	r.facts = f

	if f.Own.Epoch > was.Own.Epoch+1 { // A member may have left and returned in between.
		clear(r.seats)
	}

	changed = was.Members == nil || f.Own.Epoch != was.Own.Epoch ||
		!slices.EqualFunc(f.Wanted, was.Wanted, func(a, b Change) bool { return a.ID == b.ID })
	if changed {
		r.wantedAt = f.Now
		r.reseat()
	}

	for key, s := range r.seats {
		if linked := f.Linked(key); linked != s.linked {
			s.relink(linked, f.Now)

			changed = true
		}

		if f.Voted[key] {
			wasReady := r.isReady(key)
			s.hear(f.Now, f.Own.Height, r.replyLifetime())

			r.lastVote = f.Now
			changed = changed || wasReady != r.isReady(key)
		}
	}

	return changed
}

// reseat gives a seat to each member and candidate, and to nobody else.
func (r *Roll) reseat() {
	all := slices.Clone(r.facts.Members)
	for _, c := range r.facts.Wanted {
		all = append(all, c.Members...)
	}

	maps.DeleteFunc(r.seats, func(key intent.Key, _ *seat) bool { return network.IndexOf(all, key) < 0 })

	for _, m := range all {
		if r.seats[m.Key] == nil {
			r.seats[m.Key] = &seat{Count: Count{Key: m.Key}, lostAt: r.facts.Now}
		}

		s := r.seats[m.Key]
		s.callsLeft = 0

		if !r.isMember(r.self) || !r.isMember(m.Key) {
			s.reset()
		}
	}
}

// judge compares an answer with this node's own and with the front. A node that is ahead is not at fault.
func (r *Roll) judge(a Answer, answered bool) reply {
	own := r.facts.Own
	isCurrent := answered && a.Epoch >= own.Epoch &&
		!a.Progress().Trails(own.Progress()) && !a.Progress().Trails(r.facts.Front)

	return reply{
		answers: answered,
		voting:  isCurrent && a.Voting,
		inStep:  isCurrent && a.Height > 0,
	}
}

// replyLifetime returns the number of calls for which a reply stays valid. It grows with the committee, so that a call
// asks at most askedPerCall members on average.
func (r *Roll) replyLifetime() int {
	others := len(r.facts.Members) - 1

	return max(1, (others+askedPerCall-1)/askedPerCall)
}

func (r *Roll) isMember(key intent.Key) bool { return network.IndexOf(r.facts.Members, key) >= 0 }

// endCall counts a miss for each member that is not present.
func (r *Roll) endCall() {
	f := &r.facts
	isPresent := func(key intent.Key) bool { return r.seats[key].isPresent(f.Now, r.lastVote) }

	r.countsAbsences = r.seats[r.self].reply.voting && f.Synced && isQuorum(f.Members, isPresent)

	for _, m := range f.Members {
		s := r.seats[m.Key]
		s.callsLeft = max(0, s.callsLeft-1)

		if isPresent(m.Key) {
			s.reset()
		} else {
			s.miss(r.every, f.Clock, r.countsAbsences)
		}

		s.voted = false
	}

	// Calls that were slept through are not made up for.
	r.nextCall += r.every
	if r.nextCall < f.Now+r.every/2 {
		r.nextCall = f.Now + r.every
	}
}

// isQuorum reports whether the members that count are a quorum of all.
func isQuorum(members []network.Member, counts func(intent.Key) bool) bool {
	var weight uint32

	for _, m := range members {
		if counts(m.Key) {
			weight += uint32(m.Weight)
		}
	}

	return network.IsQuorum(weight, members)
}
