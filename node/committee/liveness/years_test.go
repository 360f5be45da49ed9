package liveness

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
)

var (
	years     = flag.Float64("years", 1.25, "how many years each seed lasts")
	callEvery = flag.Duration("every", 20*time.Minute, "the interval of their calls, at most 20m")
)

// A life draws what happens to a world, and checks the promises after every step.
type life struct {
	*world
	*rand.Rand

	endings []ending
	gone    map[*volunteer]bool
	// unseen counts the calls of a node since it could last have seen another vote, by their indexes.
	unseen [256][256]int
	// failed counts the calls for which a node has had the means to know that another cannot vote.
	failed [256][256]int
	// inReach counts the calls for which a quorum has reached a member, and reached is when that had last lasted a turn.
	inReach [256]int
	reached [256]time.Duration
	// lateVotes has, by a node's index, who has voted since that node's last call.
	lateVotes [256]map[intent.Key]bool
	tally     map[string]int
}

// An ending ends a passing state.
type ending struct {
	at  time.Duration
	end func()
}

func TestYearsOfVolunteers(t *testing.T) {
	const usualSeeds = 2

	tally := map[string]int{}

	testseed.Each(t, 1, usualSeeds, func(t *testing.T, seed uint64) {
		l := &life{Rand: rand.New(rand.NewPCG(seed, 0)), gone: map[*volunteer]bool{}, tally: tally}

		weights := equals(5 + l.IntN(6))
		for i := range weights {
			weights[i] = l.weight()
		}

		l.world = newWorld(t, *callEvery, []time.Duration{day, week}[seed%2], weights...)
		for float64(l.now) < *years*float64(year) {
			l.live()
		}
	})

	t.Log(tally)

	for _, what := range []string{
		"automatic removals", "changes by hand", "calls with a held change", "reports", "margins with a stalled member",
		"nodes left behind", "swaps during a held change",
	} {
		if tally[what] == 0 && testseed.Includes(t, 1, usualSeeds) {
			t.Errorf("got no %s, want the seeds to draw some", what)
		}
	}
}

func (l *life) weight() uint16 { return []uint16{1, 1, 1, 1, 2, 3, 6}[l.IntN(7)] }

func (l *life) someone() *volunteer { return l.of(l.members[l.IntN(len(l.members))].Key) }

// later runs a function after an hour to three weeks.
func (l *life) later(end func()) {
	l.endings = append(l.endings, ending{l.now + time.Hour<<l.IntN(10), end})
}

func (l *life) forAWhile(state *bool) {
	*state = true

	l.later(func() { *state = false })
}

// live is one interval: a call, perhaps an event right after it, and the steps in which a leader can propose.
func (l *life) live() {
	l.endings = slices.DeleteFunc(l.endings, func(e ending) bool {
		if e.at <= l.now {
			e.end()
		}

		return e.at <= l.now
	})

	// The protocol assumes that fewer than a third lie.
	for !l.most(l.members, func(v *volunteer) bool { return !v.liar }) {
		l.someone().liar = false
	}

	l.step(l.every - l.now%l.every)
	l.checkProposals()
	l.countLateVotes()
	l.checkReports()
	l.checkClaims()
	l.noteReach()

	if l.IntN(int(2*day/l.every)) == 0 {
		l.happen(l.someone())
	}

	if leader := l.someone(); hears(leader, leader) && len(l.wanted(leader)) > 0 {
		l.lead(leader)
	}
}

func (l *life) happen(v *volunteer) {
	switch l.IntN(15) {
	case 0: // A committee that has lost its quorum for good has nothing more to show.
		if l.most(l.members, func(other *volunteer) bool { return other != v && !l.gone[other] }) {
			l.gone[v] = true
			v.off = true
		}
	case 1:
		v.off = true

		l.later(func() { v.off = l.gone[v] })
	case 2:
		l.forAWhile(&v.hangs)
	case 3: // It loses its disk. Its approvals come back from its peers.
		v.remover = Remover{}

		l.restart(v, nil)
		l.forAWhile(&v.silent)
	case 4:
		if v.roll.facts.Members != nil {
			l.restart(v, v.roll.Counts())
		}
	case 5:
		v.liar = !v.liar
	case 6:
		l.forAWhile(&v.routed)
		l.forAWhile(&l.someone().routed)
	case 7:
		l.partition()
	case 8:
		l.startTraffic()
	case 9: // An endpoint fails, which other members may share.
		for range 1 + l.IntN(3) {
			l.stallForAWhile(l.someone())
		}
	case 10:
		l.forAWhile(&v.abstains)
	case 11:
		l.forAWhile(&l.halted)
	default:
		l.move(v)
	}
}

// stallForAWhile stalls a node that is in step. The delays begin anew, because this fault takes longer to show.
func (l *life) stallForAWhile(v *volunteer) {
	if v.stalled != nil {
		return
	}

	l.stall(v)
	l.later(func() { v.stalled = nil })

	for i := range l.failed {
		l.failed[i][v.Key[0]] = 0
		l.failed[v.Key[0]][i] = 0
	}
}

// startTraffic makes the network busy. A member that has just stalled then votes once more, which renews its answer
// (docs/spec/members.md). So its delay begins anew.
func (l *life) startTraffic() {
	for _, own := range l.members {
		for _, m := range l.members {
			failed := &l.failed[own.Key[0]][m.Key[0]]
			isRecent := *failed <= (len(l.members)+1)/3

			if !l.busy && isRecent && l.asksForViews(l.of(own.Key), l.of(m.Key)) {
				*failed = 0
			}
		}
	}

	l.forAWhile(&l.busy)
}

func (l *life) restart(v *volunteer, counts []Count) {
	v.roll = New(v.Key, l.every, v.roll.facts.Own.Epoch, counts)
	v.roll.nextCall += l.now
	v.detector = NewLagDetector(v.Key)

	clear(l.unseen[v.Key[0]][:])
	clear(l.failed[v.Key[0]][:])
	clear(l.inReach[:])
}

func (l *life) partition() {
	for _, v := range l.all {
		v.side = l.IntN(4) / 3
	}

	l.later(func() {
		for _, v := range l.all {
			v.side = 0
		}
	})
}

// move has the operators approve a member's leaving or a candidate, without a look at who is there.
func (l *life) move(leaves *volunteer) {
	l.moved = leaves

	if len(l.members) < 5+l.IntN(8) && len(l.all) < len(l.unseen) {
		l.moved = l.add(l.weight())
		l.moved.roll.nextCall += l.now
	}

	if len(l.members) == 1 && l.moved == leaves {
		l.moved = nil

		return
	}

	switch l.IntN(4) {
	case 0:
		l.forAWhile(&l.moved.hangs)
	case 1:
		l.forAWhile(&l.someone().hangs)
	case 2: // Just enough members hang to hold the change.
		for l.most(l.members, (*volunteer).runs) {
			v := l.someone()
			v.hangs = true
			l.endings = append(l.endings, ending{at: l.now + 6*time.Hour, end: func() { v.hangs = false }})
		}
	}

	l.later(func() { l.moved = nil })
}

// lead lets an honest leader propose, and makes the change if a quorum can vote on it.
func (l *life) lead(leader *volunteer) {
	l.step(recheck)
	l.noteLateVotes()
	l.checkProposals()

	m := l.proposal(leader)
	if m == nil {
		l.tally["calls with a held change"]++
		l.swap(l.someone(), l.someone())

		return
	}

	if !l.most(l.members, func(v *volunteer) bool { return hears(leader, v) }) {
		return
	}

	if m.byHand {
		l.tally["changes by hand"]++
	} else {
		l.tally["automatic removals"]++
		l.checkRemoval(m)
	}

	l.enact(m)
	clear(l.unseen[:])
	clear(l.failed[:])
	clear(l.inReach[:])
	clear(l.reached[:])
}

// swap lets a member that hangs return at the moment at which another begins to hang. No link changes.
func (l *life) swap(returns, goes *volunteer) {
	if returns.hangs && goes.runs() {
		l.tally["swaps during a held change"]++
		returns.hangs = false

		l.forAWhile(&goes.hangs)
	}
}

// checkProposals checks what each member would propose after a step, since any of them can lead at any time.
func (l *life) checkProposals() {
	for _, member := range l.members {
		leader := l.of(member.Key)
		if !hears(leader, leader) || leader.roll.Verdict().IsEmpty() {
			continue
		}

		if m := l.proposal(leader); m != nil {
			l.checkProposal(leader, m)
		}
	}
}

func (l *life) checkProposal(leader *volunteer, m *motion) {
	// The death of a member without a link shows only when its last vote is a round old.
	isThere := func(v *volunteer) bool {
		if v.stalled != nil && !l.isFarBehind(v) && linked(leader, v) { // Nothing shows yet that it has stalled.
			return true
		}

		return hears(leader, v) || (v.routed && leader.routed && l.isMember(v) && l.unseen[leader.Key[0]][v.Key[0]] == 0)
	}
	if !l.most(m.Members, isThere) {
		l.t.Fatalf("at %s %s proposes the change of %s, want none that ends the quorum", l.now, leader.Name, m.of.Name)
	}
}

func (l *life) checkRemoval(m *motion) {
	left := network.Total(m.Members)
	if len(m.Members) < 4 || left <= uint32(m.of.Weight) {
		l.t.Fatalf("at %s a removal leaves %d members of weight %d, want four and over half", l.now, len(m.Members), left)
	}

	for _, c := range l.past {
		age := time.Duration(l.clock()-c.Ended) * time.Second
		if age < day || (age <= year && 2*left <= c.Weight) {
			l.t.Fatalf("at %s a removal leaves %d of the weight %d of %s ago, want over half and a day",
				l.now, left, c.Weight, age)
		}
	}

	if ago := l.now - l.reached[m.of.Key[0]]; ago < l.after || l.isInReach(m.of) {
		l.t.Fatalf("at %s %s is removed, whom a quorum reached %s ago; want %s", l.now, m.of.Name, ago, l.after)
	}
}

func (l *life) isInReach(v *volunteer) bool {
	return v.runs() && l.most(l.members, func(at *volunteer) bool {
		return at.runs() && (linked(at, v) || (l.busy && hears(at, v)))
	})
}

// longestTurn is the number of calls in which each of 21 members is asked.
const longestTurn = 7

func (l *life) noteReach() {
	for _, m := range l.members {
		i := m.Key[0]
		l.inReach[i]++

		if !l.isInReach(l.all[i]) {
			l.inReach[i] = 0
		} else if l.inReach[i] > longestTurn {
			l.reached[i] = l.now - longestTurn*l.every
		}
	}
}

// noteLateVotes keeps the votes of a step between two calls.
func (l *life) noteLateVotes() {
	for _, m := range l.members {
		if at := l.of(m.Key); at.runs() {
			l.lateVotes[m.Key[0]] = at.roll.facts.Voted
		}
	}
}

// countLateVotes begins the delays anew for a member that has voted since a node's last call, and can no longer be
// asked. It counts as present once (docs/spec/members.md), even if it had stalled.
func (l *life) countLateVotes() {
	for _, m := range l.members {
		at := l.of(m.Key)
		if !at.runs() {
			continue
		}

		for key, hasVoted := range l.lateVotes[m.Key[0]] {
			if v := l.of(key); hasVoted && (!v.runs() || !linked(at, v)) {
				l.unseen[m.Key[0]][key[0]] = 0
				l.failed[m.Key[0]][key[0]] = 0
			}
		}

		l.lateVotes[m.Key[0]] = nil
	}
}

// checkReports checks that each node reports every lasting absence, and nobody who votes.
func (l *life) checkReports() {
	lasting := absentAfter + max(longestTurn, int(idleExcuse/l.every)) + 1

	for _, own := range l.members {
		at := l.of(own.Key)
		if !at.runs() {
			continue
		}

		absent := absentAt(at)
		l.tally["reports"] += len(absent)

		for _, m := range l.members {
			v := l.of(m.Key)
			unseen := &l.unseen[at.Key[0]][v.Key[0]]
			*unseen++

			if (hears(at, v) && (l.busy || linked(at, v))) || l.hidesStall(at, v) || l.isStillAsking(at, v) {
				*unseen = 0
			}

			got := slices.Contains(absent, v.Name)
			if (*unseen > lasting && !got) || (hears(at, v) && l.busy && got) {
				l.t.Fatalf("at %s, %d calls after %s saw %s: got absent %t, want %t", l.now, *unseen, at.Name, v.Name, got, !got)
			}
		}
	}
}

// isFarBehind reports whether a node has stalled more than two heights or 45 s ago.
func (l *life) isFarBehind(v *volunteer) bool {
	return v.stalled != nil && (l.progress.Height > v.stalled.Height+2 || l.progress.Seen > v.stalled.Seen+45)
}

// canCompare reports whether a node is in step, or can ask more than a third of the weight that is.
func (l *life) canCompare(at *volunteer) bool {
	var weight uint32

	for _, m := range l.members {
		if v := l.of(m.Key); v.stalled == nil && v.runs() && linked(at, v) {
			weight += uint32(m.Weight)
		}
	}

	return at.stalled == nil || 3*weight > network.Total(l.members)
}

// hidesStall reports whether a stalled member answers a node that has no means to tell it from one in step.
func (l *life) hidesStall(at, v *volunteer) bool {
	return v.stalled != nil && v.runs() && linked(at, v) && (!l.isFarBehind(v) || !l.canCompare(at))
}

// isStillAsking reports whether two stalled nodes have a link, and the first has had less than a turn to ask those
// that are in step, for example because a partition has just ended.
func (l *life) isStillAsking(at, v *volunteer) bool {
	areStalled := at.stalled != nil && v.stalled != nil

	return areStalled && v.runs() && linked(at, v) && l.failed[at.Key[0]][at.Key[0]] <= longestTurn
}

// checkClaims checks that no node overstates the margin for longer than docs/spec/members.md allows, and that only
// stalled nodes find themselves left behind.
func (l *life) checkClaims() {
	for _, own := range l.members {
		at := l.of(own.Key)
		if !at.runs() {
			continue
		}

		present := slices.DeleteFunc(slices.Clone(l.members), func(m network.Member) bool {
			return l.isOverdue(at, l.of(m.Key))
		})

		got := at.roll.Report()
		if want := l.marginOf(present); got.Quorum && got.Margin > want {
			l.t.Fatalf("at %s %s reports %+v, want a margin of at most %d", l.now, at.Name, got, want)
		}

		isBehind := at.detector.Find(at.ticked, l.answer(at).Progress()).Trails
		mustKnow := l.isFarBehind(at) && !at.silent && !at.abstains && l.failed[at.Key[0]][at.Key[0]] > longestTurn

		if (isBehind && at.stalled == nil) || (mustKnow && !isBehind) {
			l.t.Fatalf("at %s %s finds itself left behind: got %t, want %t", l.now, at.Name, isBehind, !isBehind)
		}

		if isBehind {
			l.tally["nodes left behind"]++
		}
	}
}

// isOverdue counts a call, and reports whether a member has been unable to vote for longer than the stated delay.
func (l *life) isOverdue(at, v *volunteer) bool {
	failed := &l.failed[at.Key[0]][v.Key[0]]
	*failed++

	if hears(at, v) || l.hidesStall(at, v) {
		*failed = 0
	}

	delay := (len(l.members)+1)/3 + 1

	switch {
	case !linked(at, v):
		delay += int(idleExcuse / l.every)
	case at.stalled != nil: // It must first ask more than a third.
		delay += longestTurn
	}

	if *failed > delay && v.stalled != nil && v.runs() {
		l.tally["margins with a stalled member"]++
	}

	return *failed > delay
}

// marginOf returns how many of some members can fail before the quorum ends, or -1 if they are none.
func (l *life) marginOf(present []network.Member) int {
	slices.SortFunc(present, func(a, b network.Member) int { return int(a.Weight) - int(b.Weight) })

	margin := -1
	for ; 3*network.Total(present) > 2*network.Total(l.members); present = present[:len(present)-1] {
		margin++
	}

	return margin
}
