package enginesim

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
)

// A plot is the main course of a run. Faults at random times would rarely bring these about.

// plot draws a plot or none, and the faulty members for which it leaves room.
func (g *generator) plot() {
	switch n := g.IntN(100); {
	case n < 12:
		if g.amnesia() {
			return
		}
	case n < 28:
		g.storm(g.between(0, g.span))
	case n < 38:
		g.drop()
	case n < 47:
		g.standstill()
	case n < 53:
		g.unseenRequest()
	case n < 55:
		g.longHistory()
	case n < 62:
		g.absence()
	case n < 66:
		g.manyViews()
	}

	g.faultyMembers()
}

// absentee draws a node to be away for long. If possible, the others are a quorum without it.
func (g *generator) absentee() (who int, dispensable bool) {
	order := g.Perm(len(g.s.Nodes))

	i := slices.IndexFunc(order, func(who int) bool { return g.within(1, []int{who}) })
	if i < 0 {
		return order[0], false
	}

	g.faulty = []int{order[i]}

	return order[i], true
}

// stream draws payments of several kinds in quick succession, so that a height has several slices.
func (g *generator) stream(from, lasts time.Duration, kinds ...ActKind) {
	for at := from; at < from+lasts; at += g.between(100*time.Millisecond, 900*time.Millisecond) {
		g.add(pick(g.dice, kinds...), at, 0, g.IntN(fundedWallets))
	}
}

// storm draws a stream of intents under many short faults of a few kinds.
func (g *generator) storm(from time.Duration) {
	const lasts = 5 * time.Second

	g.stream(from, lasts, Pay, Pay, Pay, Pay, PayBriefly, PayTwice, PayOnward, Cancel, Request)

	all := []ActKind{Crash, PowerCut, PowerCut, FailWrites, FailReads, Partition, Loss, Stale, Blind, Meddle}
	kinds := make([]ActKind, 1+g.IntN(4))

	for i := range kinds {
		kinds[i] = pick(g.dice, all...)
	}

	for range 4 + g.IntN(10) {
		kind := pick(g.dice, kinds...)
		longest := 2 * time.Second

		if kind == Crash || kind == PowerCut {
			longest = 400 * time.Millisecond
		}

		g.strike(kind, from+g.between(0, lasts), g.between(10*time.Millisecond, longest))
	}
}

// drop draws a height of several slices that the vault drops. Some of its intents expire meanwhile, so they are void
// for good. A node may be away from before the drop until the height has settled without them.
func (g *generator) drop() {
	at := g.between(0, g.span)
	lasts := dropTime + g.between(4*time.Second, 6*time.Second)

	g.add(Crowd, at, lasts, 0)
	g.add(Pay, at, 0, g.IntN(fundedWallets))
	g.stream(at, 1500*time.Millisecond, Pay, PayBriefly, PayBriefly)

	away := at + g.between(2*time.Second, dropTime)
	who, _ := g.absentee()

	switch g.IntN(4) {
	case 0:
	case 1:
		for i := range g.s.Nodes {
			g.add(FailReads, at+dropTime, lasts-dropTime, i)
		}

		if g.oneIn(2) {
			g.add(FailWrites, at+dropTime, lasts-dropTime, who)
		}
	default:
		g.add(pick(g.dice, Crash, PowerCut, Stale), away, at+lasts-away+g.between(0, 6*time.Second), who)
	}

	if g.oneIn(2) { // the next height may leave the first behind
		g.add(Pay, at+lasts+g.between(0, 3*time.Second), 0, g.IntN(fundedWallets))
	}
}

// absence draws a node that misses a few heights, whose intents it may have pooled.
func (g *generator) absence() {
	at := g.between(0, g.span)
	pace := g.s.Window + 2*time.Second
	heights := 2 + g.IntN(2)

	g.s.Jumps = !g.oneIn(4)

	for i := range heights {
		g.add(Pay, at+time.Duration(i)*pace, 0, g.IntN(fundedWallets))
	}

	kind := pick(g.dice, Crash, PowerCut, Blind, Stale)
	who, _ := g.absentee()
	g.add(kind, at+g.between(0, time.Second), time.Duration(heights)*pace+g.between(0, 2*time.Second), who)
}

// longHistory draws enough heights, and enough time after them, for nodes to prune the first. A node may need those.
func (g *generator) longHistory() {
	const (
		heights = 11
		// spared is for how long a node keeps a settled height whatever its bounds.
		spared = withdrawDelay + dropTime
	)

	g.s.Prunes = true
	g.s.Window = min(g.s.Window, time.Second)
	g.s.Finality = min(g.s.Finality, 1)
	pace := g.s.Window + 1600*time.Millisecond

	for i := range heights {
		g.traffic(time.Duration(i) * pace)
	}

	end := max(heights*pace, spared+3*pace) + g.between(pruneEvery, 3*pruneEvery)
	away := g.between(0, 2*pace)

	if who, dispensable := g.absentee(); dispensable && !g.oneIn(4) {
		g.add(Crash, away, end-away, who)
	} else {
		g.add(PowerCut, end-pruneEvery, time.Second, who)
	}
}

// amnesia draws members that lose their votes or move in the middle of a round, so that the others need them to
// rejoin. With a liar they stay below two thirds of the weight. It reports whether the committee has room for one.
func (g *generator) amnesia() bool {
	order := g.Perm(len(g.s.Nodes))
	if !g.within(2, order[:1]) {
		return false
	}

	lost := 1
	for lost < len(order) && g.within(2, order[:lost+1]) && g.within(1, order[:lost]) {
		lost++
	}

	at := g.between(time.Second, 2*time.Second)
	cue := Cue{Node: order[0], Vote: pick(g.dice, agreement.Commit, agreement.Prepare)}
	cue.Within = 3 * time.Second

	if last := order[lost-1]; lost > 1 && g.within(1, []int{last}) && g.oneIn(3) {
		g.s.Nodes[last].Lies = FalseStanding | pick(g.dice, 0, Mute, Equivocate)
		g.add(Meddle, at+silenceTime+g.between(2*time.Second, 6*time.Second), meddleEvery, 0) // the faults last so long
		lost--
	}

	if g.oneIn(2) { // nobody can judge a proposal, so the first view ends without a decision
		cue.View = 1
		cue.Within = 8 * time.Second

		for _, i := range order[1:] {
			g.add(Blind, at-time.Second/2, 3*time.Second, i)
		}
	}

	g.add(Pay, at, 0, g.IntN(fundedWallets))
	g.ambush(at, cue, order[:lost], order[lost:])

	return true
}

// ambush cuts all links on a cue, takes the votes of some members, and restarts some of the others.
func (g *generator) ambush(at time.Duration, cue Cue, victims, others []int) {
	first := len(g.s.Acts)
	outage := g.between(time.Second/2, 3*time.Second)

	if g.oneIn(2) { // it ends when the victims are ready to rejoin
		outage += silenceTime + 2*time.Second
	}

	g.add(Outage, at, outage, 0)

	for _, i := range victims {
		g.add(pick(g.dice, LoseDisk, LoseDisk, OldDisk, LoseMark, Move), at, g.between(0, time.Second), i)
	}

	for _, i := range others {
		if g.oneIn(2) {
			g.add(Crash, at, g.between(0, time.Second), i)
		}
	}

	g.cueFrom(first, cue)
}

// manyViews draws a member that commits in one view after another, each time just as all links fail, and then restarts.
func (g *generator) manyViews() {
	const wait = 12 * time.Second

	at := g.between(time.Second, 2*time.Second)
	who := g.IntN(len(g.s.Nodes))
	g.add(Pay, at, 0, g.IntN(fundedWallets))

	first := len(g.s.Acts)
	g.add(Outage, at, g.between(2*time.Second, 4*time.Second), 0)
	g.cueFrom(first, Cue{Node: who, Vote: agreement.Commit, Within: wait})

	first = len(g.s.Acts)
	g.add(Outage, at, g.between(time.Second/2, 2*time.Second), 0)
	g.add(pick(g.dice, Crash, PowerCut), at, g.between(0, time.Second), who)
	g.cueFrom(first, Cue{Node: who, Vote: agreement.Commit, View: 1, Within: wait})
}

// cueFrom gives a cue to the acts from one on.
func (g *generator) cueFrom(first int, cue Cue) {
	for i := range g.s.Acts[first:] {
		g.s.Acts[first+i].Cue = cue
	}
}

// lostSlices draws a member that loses its slices after it has voted on a later one, and cannot fetch them for a while.
func (g *generator) lostSlices(who int) {
	at := g.between(0, g.span)
	g.stream(at, 1500*time.Millisecond, Pay)

	first := len(g.s.Acts)
	g.add(LoseSlices, at, g.between(0, time.Second/2), who)

	if !g.oneIn(4) {
		g.add(Partition, at, g.between(3*time.Second, 5*time.Second), 1<<who)
	}

	g.cueFrom(first, Cue{Node: who, Vote: agreement.Prepare, Slice: 2, Within: 3 * time.Second})
}
