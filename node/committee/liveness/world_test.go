package liveness

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	day  = 24 * time.Hour
	week = 7 * day
	year = 365 * day
	// founded is the clock at the time 0.
	founded = 1_800_000_000
)

// A volunteer runs one node of a world. Its key begins with its index.
type volunteer struct {
	network.Member

	roll     *Roll
	detector *LagDetector
	remover  Remover
	after    time.Duration
	// held has the approvals of removals that its key has signed in this epoch.
	held map[intent.Key]Term

	// A node that hangs keeps its links. Two routed ones have no link, but hear each other's votes.
	off, hangs, silent, routed, lags, unsynced bool
	// A deaf node votes, but no question reaches it over its links.
	deaf bool
	// stalled is where a node stands still that answers as a voter, or nil. One that abstains says so.
	stalled  *Progress
	abstains bool
	// ticked is the time by its detector, which has at most six ticks per call.
	ticked time.Duration
	// side is its side of a partition.
	side int
	// A liar approves every removal.
	liar bool
}

func (v *volunteer) runs() bool { return !v.off && !v.hangs }

// A motion is a change with the volunteer that it is about.
type motion struct {
	Change

	of *volunteer
	// byHand is set if all operators have approved it.
	byHand bool
}

// A world is a committee in virtual time. Each node has the real core, and the rest is a model.
type world struct {
	t          *testing.T
	every, now time.Duration
	after      time.Duration

	all     []*volunteer
	members []network.Member
	past    []PastCommittee
	// busy is set while the members vote between any two steps.
	busy bool
	// progress is that of a node in step. It stands still while Solana is halted.
	progress Progress
	halted   bool
	// moved is the volunteer whose admission or removal the operators have approved, or nil.
	moved *volunteer
	// questions counts those of all nodes.
	questions int
}

func newWorld(t *testing.T, every, after time.Duration, weights ...uint16) *world {
	w := &world{t: t, every: every, after: after, progress: Progress{Height: 100, Seen: founded}}
	for _, weight := range weights {
		w.members = append(w.members, w.add(weight).Member)
	}

	w.step(0)

	return w
}

func equals(members int) []uint16 { return slices.Repeat([]uint16{1}, members) }

func (w *world) add(weight uint16) *volunteer {
	m := network.Member{Name: fmt.Sprint("m", len(w.all)), Key: intent.Key{byte(len(w.all))}, Weight: weight}
	v := &volunteer{Member: m, roll: New(m.Key, w.every, 0, nil), after: w.after, held: map[intent.Key]Term{}}
	v.detector = NewLagDetector(m.Key)
	w.all = append(w.all, v)

	return v
}

func (w *world) of(key intent.Key) *volunteer { return w.all[key[0]] }

func (w *world) clock() int64 { return founded + int64(w.now/time.Second) }

func (w *world) epoch() uint32 { return uint32(len(w.past)) }

func (w *world) isMember(v *volunteer) bool { return network.IndexOf(w.members, v.Key) >= 0 }

func linked(a, b *volunteer) bool {
	return a == b || (!a.off && !b.off && a.side == b.side && (!a.routed || !b.routed))
}

// hears reports whether the votes of b would reach a.
func hears(a, b *volunteer) bool {
	return b.runs() && !b.silent && !b.lags && b.stalled == nil && !b.abstains && a.side == b.side
}

func (w *world) stall(v *volunteer) { v.stalled = new(w.progress) }

// asksForViews reports whether a gets round changes of b, which has stalled within a height of the others.
func (w *world) asksForViews(a, b *volunteer) bool {
	return b.stalled != nil && b.stalled.Height+1 >= w.progress.Height && b.runs() && !b.silent && linked(a, b)
}

// most reports whether those that count have more than two thirds of the weight.
func (w *world) most(members []network.Member, counts func(*volunteer) bool) bool {
	balance := 0

	for _, m := range members {
		if counts(w.of(m.Key)) {
			balance += int(m.Weight)
		} else {
			balance -= 2 * int(m.Weight)
		}
	}

	return balance > 0
}

func (w *world) answer(v *volunteer) Answer {
	p := cmp.Or(v.stalled, &w.progress)
	a := Answer{Epoch: w.epoch(), Height: p.Height, Seen: p.Seen, Voting: w.isMember(v) && !v.silent && !v.abstains}

	if v.lags {
		a.Height = 50
	}

	return a
}

func (w *world) motionOn(v *volunteer) motion {
	next := slices.DeleteFunc(slices.Clone(w.members), func(m network.Member) bool { return m.Key == v.Key })
	if !w.isMember(v) {
		next = append(next, v.Member)
	}

	return motion{Change: Change{ID: intent.Hash(v.Key), Members: next}, of: v, byHand: v == w.moved}
}

// wanted returns the motions that a quorum among a node's links has approved.
func (w *world) wanted(at *volunteer) (out []motion) {
	if w.moved != nil && w.most(w.members, func(v *volunteer) bool { return linked(at, v) }) {
		out = append(out, w.motionOn(w.moved))
	}

	for _, m := range w.members {
		approves := func(v *volunteer) bool { return linked(at, v) && (v.liar || v.held[m.Key].holds(w.clock())) }
		if at.held[m.Key].holds(w.clock()) && w.most(w.members, approves) {
			out = append(out, w.motionOn(w.of(m.Key)))
		}
	}

	return out
}

// step lets some time pass, and then steps each member that runs.
func (w *world) step(d time.Duration) {
	w.now += d

	if !w.halted {
		w.progress.Seen = w.clock()

		if w.busy && w.most(w.members, func(v *volunteer) bool { return hears(v, v) }) {
			w.progress.Height++
		}
	}

	for _, m := range w.members {
		if v := w.of(m.Key); v.runs() {
			w.stepLagDetector(v, d)
			w.stepNode(v)
		}
	}
}

func (w *world) pass(d time.Duration) {
	for range d / w.every {
		w.step(w.every)
	}
}

func (w *world) facts(v *volunteer) Facts {
	f := Facts{
		Now: w.now, Clock: w.clock(), Members: w.members, Own: w.answer(v), Synced: !v.unsynced, Front: v.detector.Front(),
		Linked: func(key intent.Key) bool { return linked(v, w.of(key)) },
	}

	for _, m := range w.wanted(v) {
		f.Wanted = append(f.Wanted, m.Change)
	}

	if w.busy {
		f.Voted = map[intent.Key]bool{}
		for _, m := range w.members {
			f.Voted[m.Key] = hears(v, w.of(m.Key)) || w.asksForViews(v, w.of(m.Key))
		}
	}

	return f
}

// stepLagDetector lets some time pass for a node's detector. To save time, that of a node in step gets one tick.
func (w *world) stepLagDetector(v *volunteer, d time.Duration) {
	if v.stalled == nil {
		d = min(d, Tick)
	}

	p := Position{
		Own: w.answer(v).Progress(), Members: w.members, Linked: func(key intent.Key) bool { return linked(v, w.of(key)) },
	}

	for range min(d, Every) / Tick {
		v.ticked += Tick
		p.Now = v.ticked

		for asked := v.detector.Tick(p); len(asked) > 0; asked = asked[1:] {
			if other := w.of(asked[0]); other.runs() && !other.deaf {
				asked = append(asked, v.detector.Take(p, other.Key, w.answer(other).Progress())...)
			}
		}
	}
}

func (w *world) stepNode(v *volunteer) {
	answers := map[intent.Key]Answer{}

	for _, key := range v.roll.Begin(w.facts(v)) {
		w.questions++

		if other := w.of(key); linked(v, other) && other.runs() && !other.deaf {
			answers[key] = w.answer(other)
		}
	}

	v.roll.End(answers)

	// Nodes forget an approval after 30 days.
	maps.DeleteFunc(v.held, func(_ intent.Key, t Term) bool { return w.clock()-t.Made >= 30*24*3600 })

	history := func() (History, bool) { return History{Past: w.past, Clock: w.clock()}, true }
	for _, r := range v.remover.Decide(v.roll, Policy{After: v.after, Held: v.held, History: history}) {
		if r.Term.Made <= v.held[r.Key].Made {
			w.t.Fatalf("%s signs %+v, want it later than the %+v that it must replace", v.Name, r.Term, v.held[r.Key])
		}

		v.held[r.Key] = r.Term
	}
}

// proposal returns the motion that a node would propose as the leader, or nil.
func (w *world) proposal(leader *volunteer) *motion {
	for _, m := range w.wanted(leader) {
		if leader.roll.Verdict().Clears(w.epoch(), m.ID, w.clock()) {
			return &m
		}
	}

	return nil
}

func (w *world) enact(m *motion) {
	w.past = append(w.past, PastCommittee{Weight: network.Total(w.members), Ended: w.clock()})
	w.members = m.Members
	w.moved = nil

	for _, v := range w.all {
		clear(v.held)
	}
}

func absentAt(v *volunteer) (names []string) {
	for _, a := range v.roll.Report().Absent {
		names = append(names, a.Name)
	}

	return names
}
