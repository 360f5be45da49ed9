package sim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// A generator draws one scenario.
type generator struct {
	dice
	s Scenario
	// span is the time within which acts begin.
	span time.Duration
	// committees are the weights of the nodes before and after a change of the members.
	committees [][]uint16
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
	}
	if g.oneIn(12) {
		g.s.ClusterLag = g.between(2*time.Second, withdrawDelay)
	}

	g.committee(cmp.Or(members, pick(g.dice, 1, 2, 3, 3, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 7)))
	g.faultyMembers()
	if long := g.IntN(16); long == 0 {
		g.unseenRequest()
	} else if long < 4 {
		g.standstill()
	}

	for range g.IntN(4) {
		g.fault()
	}

	for range 1 + g.IntN(3) {
		g.traffic(g.between(0, g.span))
	}

	g.add(Pay, g.s.End(), 0, g.IntN(fundedWallets)) // so that every run has to make progress after its faults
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

// faultyMembers draws liars, wrong clocks and lost logs below a third of the weight. If logs alone are lost, they
// may weigh up to two thirds, so that the others need those members to rejoin.
func (g *generator) faultyMembers() {
	mode, thirds := g.IntN(8), 1
	switch {
	case mode < 2:
		return
	case mode == 2:
		thirds = 2
	}

	var faulty []int
	for _, i := range g.Perm(len(g.s.Nodes)) {
		if !g.within(thirds, append(faulty, i)) {
			continue
		}

		faulty = append(faulty, i)
		switch fault := g.IntN(10); {
		case thirds == 2 || fault == 0:
			g.add(pick(g.dice, LoseMark, LoseDisk), g.between(0, g.span), g.between(0, 2*time.Second), i)
		case fault == 1:
			g.s.Nodes[i].Skew = time.Duration(pick(g.dice, -30, -4, 4, 30)) * time.Second
		default:
			g.s.Nodes[i].Lies = Lie(g.Uint32())&(endOfLies-1)&^(Mute|Linger) | 1<<g.IntN(lies)
			if g.oneIn(4) {
				g.s.Nodes[i].Lies = pick(g.dice, Hurry, Linger) // other lies would cost it the lead
			}
		}
	}

	if slices.ContainsFunc(g.s.Nodes, func(r Role) bool { return r.Lies > Whisper }) {
		for height := range 3 { // a liar leads only some heights
			begins := time.Duration(height) * (g.s.Window + time.Second)
			g.add(Pay, begins+g.between(0, time.Second), 0, g.IntN(fundedWallets))
		}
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
	kind := pick(g.dice, Crash, Crash, PowerCut, PowerCut, Partition, Partition, Loss, Loss, Blind, Stale,
		Halt, SlowFinality, Unpaid)
	at, lasts, nodes := g.between(0, g.span), g.between(100*time.Millisecond, 4*time.Second), len(g.s.Nodes)

	switch {
	case kind == Partition:
		g.add(kind, at, lasts, g.IntN(1<<nodes))
	case (kind == PowerCut || kind == Blind) && g.oneIn(3):
		for i := range nodes {
			g.add(kind, at, lasts, i)
		}
	default:
		g.add(kind, at, lasts, g.IntN(nodes))
	}

	if g.oneIn(2) { // a fault matters most in the middle of a round
		g.add(Pay, max(0, at-g.between(0, 4*g.s.Latency)), 0, g.IntN(fundedWallets))
	}
}

// traffic draws what one wallet does from a time on.
func (g *generator) traffic(at time.Duration) {
	story := pick(g.dice,
		[]ActKind{Pay}, []ActKind{Pay, Pay}, []ActKind{Burst}, []ActKind{PayBriefly}, []ActKind{PayOnward},
		[]ActKind{Overdraw, Deposit}, []ActKind{PayTwice}, []ActKind{Pay, Cancel}, []ActKind{Pay, Request},
		[]ActKind{Request, Pay}, []ActKind{Issue, Sell}, []ActKind{Open, PayByKey, PayByKey},
		[]ActKind{Open, PayByKey, Revoke, PayByKey})
	who := g.IntN(fundedWallets)

	for _, kind := range story {
		g.add(kind, at, 0, who)

		pause := pick(g.dice, 5*time.Millisecond, 200*time.Millisecond, 2*time.Second)
		if kind == Open || kind == Issue {
			at += 2 * time.Second // they count from the next height on
		}

		at += g.between(0, pause)
	}
}
