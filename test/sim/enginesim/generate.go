package enginesim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
)

// A generator draws one scenario.
type generator struct {
	dice
	s Scenario
	// span is the time within which acts begin.
	span time.Duration
	// committees are the weights of the nodes before and after a change of the members.
	committees [][]uint16
	// faulty has the nodes that lie, are away for long, or have a wrong clock or a damaged home.
	faulty []int
}

// dice are a seeded source of the choices of a run.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func (d dice) between(least, most time.Duration) time.Duration {
	return least + time.Duration(d.Int64N(int64(most-least)+1))
}

func pick[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

// Generate returns the scenario of a seed for a number of members. If that is 0, the seed chooses it.
func Generate(seed uint64, members int) Scenario {
	g := &generator{dice: dice{rand.New(rand.NewPCG(seed, 1))}}
	g.span = g.between(time.Second, 5*time.Second)
	g.s = Scenario{
		Seed:       seed,
		Window:     pick(g.dice, 0, time.Second, 2*time.Second, 2*time.Second),
		MaxIntents: pick(g.dice, 8, 1000, 1000),
		CutMargin:  pick[uint64](g.dice, 0, 2, 4),
		Latency:    pick(g.dice, 2*time.Millisecond, 40*time.Millisecond, 200*time.Millisecond),
		Finality:   pick(g.dice, 0, 1, 1, 4),
		MaxPages:   drawMaxPages(seed),
	}
	if g.oneIn(12) {
		g.s.ClusterLag = g.between(2*time.Second, withdrawDelay)
	}

	g.committee(cmp.Or(members, pick(g.dice, 1, 2, 3, 3, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 7)))
	g.s.SubmitsOnce = g.oneIn(2)
	g.plot()

	for range g.IntN(4) {
		g.fault()
	}

	for range 1 + g.IntN(3) {
		g.traffic(g.between(0, g.span))
	}

	// A payment after the faults tests the recovery, but also wakes a node that has wrongly gone to sleep.
	switch g.IntN(4) {
	case 0:
		g.add(Pay, g.s.End(), 0, g.IntN(fundedWallets))
	case 1:
		g.traffic(g.s.End())
	}

	g.players()
	g.improvisers()
	g.fullDisks()
	g.s.drawAmendments(amendingShare)

	slices.SortStableFunc(g.s.Acts, func(a, b Act) int { return cmp.Compare(a.At, b.At) })
	return g.s
}

func (g *generator) add(kind ActKind, at, lasts time.Duration, who int) {
	g.s.Acts = append(g.s.Acts, Act{Kind: kind, At: at, For: lasts, Who: who})
}

// committee draws the nodes, and at times a change of the members.
func (g *generator) committee(members int) {
	weights, unequal := make([]uint16, members), g.oneIn(4)
	for i := range weights {
		weights[i] = 1
		if unequal {
			weights[i] += uint16(g.IntN(3))
		}
	}

	next := slices.Clone(weights)
	switch change := g.IntN(20); {
	case change == 0 && members < maxMembers:
		weights, next = slices.Concat(weights, []uint16{0}), append(next, 1)
		g.add(Admit, g.between(0, g.span), 0, members)
	case change == 1 && members > 1:
		who := g.IntN(members)
		next[who] = 0
		g.add(Remove, g.between(0, g.span), 0, who)
	case change == 2:
		weights, next = slices.Concat(weights, []uint16{0}), append(next, 0)
	}

	g.committees = [][]uint16{weights, next}
	for _, weight := range weights {
		skew := g.between(-400*time.Millisecond, 400*time.Millisecond).Round(time.Millisecond)
		g.s.Nodes = append(g.s.Nodes, Role{Weight: weight, Skew: skew})
	}
}

// within reports whether some nodes have less than a number of thirds of the weight in every committee.
func (g *generator) within(thirds int, nodes []int) bool {
	for _, weights := range g.committees {
		total, part := 0, 0
		for i, weight := range weights {
			total += int(weight)
			if slices.Contains(nodes, i) {
				part += int(weight)
			}
		}

		if 3*part >= thirds*total {
			return false
		}
	}
	return true
}

// faultyMembers draws liars, wrong clocks and damaged homes below a third of the weight, or a member that moves.
func (g *generator) faultyMembers() {
	switch g.IntN(12) {
	case 0, 1:
		return
	case 2:
		g.add(Move, g.between(0, 2*g.span), g.between(0, 2*time.Second), g.IntN(len(g.s.Nodes)))
		return
	}

	for _, i := range g.Perm(len(g.s.Nodes)) {
		if !slices.Contains(g.faulty, i) && g.within(1, append(g.faulty, i)) {
			g.faulty = append(g.faulty, i)
			g.faultyMember(i)
		}
	}

	if slices.ContainsFunc(g.s.Nodes, func(r Role) bool { return r.Lies > Whisper }) {
		for height := range 3 { // a liar leads only some heights
			begins := time.Duration(height) * (g.s.Window + time.Second)
			g.add(Pay, begins+g.between(0, time.Second), 0, g.IntN(fundedWallets))
		}
	}
}

func (g *generator) faultyMember(who int) {
	at := g.between(0, g.span)
	lasts := g.between(0, 2*time.Second)

	switch fault := g.IntN(18); {
	case fault < 2:
		g.add(BackUp, g.between(0, at), 0, who)
		g.add(pick(g.dice, LoseMark, LoseDisk, OldDisk), at, lasts, who)

		if !g.oneIn(3) {
			g.add(Resume, at+lasts+g.between(0, 2*time.Second), g.between(0, time.Second), who)
		}
	case fault == 2:
		g.s.Nodes[who].Skew = time.Duration(pick(g.dice, -30, -4, 4, 30)) * time.Second
	case fault == 3:
		g.add(StepClock, at, 2*lasts, who)
	case fault == 4 && g.s.Window > 0:
		g.lostSlices(who)
	case fault == 5 || fault == 6:
		g.add(BackUp, at, 0, who)
		g.add(Pay, at, 0, g.IntN(fundedWallets))
		g.add(OldHome, at+g.between(0, 4*time.Second), lasts, who)
	case g.oneIn(4):
		g.s.Nodes[who].Lies = pick(g.dice, Hurry, Linger) // other lies would cost it the lead
	default:
		g.s.Nodes[who].Lies = Lie(g.Uint32())&(endOfLies-1)&^(Mute|Linger) | 1<<g.IntN(lies)
	}
}

// standstill draws a fault that lasts about as long as a delay of the vault, with payments and a request around it.
func (g *generator) standstill() {
	kind := pick(g.dice, Outage, Halt, Crowd, Crowd, Crowd, Unpaid, SlowFinality, SlowClock)
	at, lasts := g.between(0, g.span), g.between(withdrawDelay-3*time.Second, withdrawDelay+3*time.Second)
	if kind == Crowd {
		lasts = g.between(dropTime, dropTime+5*time.Second)
	}

	g.add(kind, at, lasts, 0)
	g.add(Pay, max(0, at+g.between(-time.Second, time.Second)), 0, g.IntN(fundedWallets))
	g.add(Pay, at+g.between(lasts/2, lasts), 0, g.IntN(fundedWallets))
	if !g.oneIn(4) {
		g.add(Request, at+g.between(0, time.Second), 0, g.IntN(fundedWallets))
	}

	if g.oneIn(2) { // the node is off when the generation ends
		g.add(Crash, at+lasts/2, lasts/2+g.between(0, 2*time.Second), g.IntN(len(g.s.Nodes)))
	}

	if g.oneIn(2) {
		g.span += lasts
	}
}

// unseenRequest draws a request that no node sees until shortly before its owner can force it, and a payment that
// members must not confirm then. The cluster may halt meanwhile, so that few slots lie between.
func (g *generator) unseenRequest() {
	kind := pick(g.dice, Blind, Stale)
	at := g.span + g.between(4*time.Second, 8*time.Second) // a height under way would acknowledge the request
	lasts := withdrawDelay - g.between(time.Second/2, 2*time.Second)

	for i := range g.s.Nodes {
		g.add(kind, at, lasts, i)
	}
	if g.oneIn(2) {
		g.add(Halt, at+slotTime, lasts-6*slotTime, 0)
	}

	g.add(Request, at, 0, g.IntN(fundedWallets))
	g.add(Pay, at+lasts-g.between(0, time.Second), 0, g.IntN(fundedWallets))
	g.add(Unpaid, at+lasts-time.Second, g.between(2*time.Second, 7*time.Second), 0)
}

// fault draws a short fault.
func (g *generator) fault() {
	kind := pick(g.dice, Crash, Crash, PowerCut, PowerCut, Partition, Partition, Loss, Loss, Blind, Blind, Stale,
		Halt, SlowFinality, Unpaid, FailReads, FailReads, FailWrites, FailWrites, LeapClock, Meddle, Meddle)
	at := g.between(0, g.span)
	lasts := g.between(100*time.Millisecond, 4*time.Second)

	if kind == Blind && g.oneIn(2) {
		lasts += 3 * time.Second
	}

	g.strike(kind, at, lasts)

	if g.oneIn(2) { // a fault matters most in the middle of a round
		g.add(Pay, max(0, at+g.between(-4*g.s.Latency, 4*g.s.Latency)), 0, g.IntN(fundedWallets))
	}
}

// strike draws whom a fault hits, and at times lets it wait for a vote of that node.
func (g *generator) strike(kind ActKind, at, lasts time.Duration) {
	first := len(g.s.Acts)
	nodes := len(g.s.Nodes)
	who := g.IntN(nodes)

	switch {
	case kind == Partition:
		g.add(kind, at, lasts, g.IntN(1<<nodes))
	case (kind == PowerCut || kind == Blind || kind == LeapClock) && g.oneIn(3):
		for i := range nodes {
			g.add(kind, at, lasts, i)
		}
	default:
		g.add(kind, at, lasts, who)
	}

	if g.oneIn(4) {
		vote := pick(g.dice, agreement.Propose, agreement.Prepare, agreement.Commit, agreement.Commit)
		g.cueFrom(first, Cue{Node: who, Vote: vote, Within: time.Second})
	}
}

// traffic draws what one wallet does from a time on.
func (g *generator) traffic(at time.Duration) {
	story := pick(g.dice,
		[]ActKind{Pay}, []ActKind{Pay, Pay}, []ActKind{Burst}, []ActKind{PayBriefly}, []ActKind{PayOnward},
		[]ActKind{Overdraw, Deposit}, []ActKind{PayTwice}, []ActKind{Pay, Cancel}, []ActKind{Pay, Request},
		[]ActKind{Request, Pay}, []ActKind{Pay, Request, Burst}, []ActKind{Overdraw, Deposit},
		[]ActKind{Issue, Sell}, []ActKind{Open, PayByKey, PayByKey},
		[]ActKind{Open, PayByKey, Revoke, PayByKey})
	who := g.IntN(fundedWallets)

	for _, kind := range story {
		g.add(kind, at, 0, who)

		pause := pick(g.dice, 5*time.Millisecond, 200*time.Millisecond, 2*time.Second)
		if kind == Open || kind == Issue || (kind == Overdraw && !g.oneIn(4)) {
			at += 2 * time.Second // they count from the next height on, or a selection parks the wallet
		}

		at += g.between(0, pause)
	}
}
