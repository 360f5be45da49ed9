package netting

import (
	"math"
	"slices"
)

// A flowEdge can carry up to capacity, at a cost of one per unit.
type flowEdge struct {
	from, to int32
	capacity Int128
}

// A flowArc is one direction of an edge in the residual graph.
type flowArc struct {
	left        Int128
	to, reverse int32
	cost        int8
	// isOpen and isOpenBack report whether the arc and its reverse have capacity left.
	isOpen, isOpenBack bool
}

// A costGraph moves the excess of nodes to sinks at the least cost, by the primal-dual method.
//
// A node's potential is the cost of its cheapest path to a sink that has room, so no arc with capacity has
// a negative reduced cost. Flow moves only along arcs whose reduced cost is zero, by push and relabel. It
// is therefore optimal once no node has an excess. The number of steps does not depend on the amounts' size.
type costGraph struct {
	// arcs has those of node v from first[v] up to first[v+1]. forward has the arc of each edge.
	arcs           []flowArc
	first, forward []int32

	// excess is what a node must still send. A sink has a negative one, which is its room.
	excess    []Int128
	potential []int32
	// level is a node's distance from the sinks in the latest search, as far as relabelling has kept it up.
	level []int32
	// queue and buckets are kept between searches for their memory.
	queue   []int32
	buckets [][]int32
}

// unreached is the level of a node that a search has not found.
const unreached = math.MaxInt32

// newCostGraph returns a graph without flow. The sinks must be able to take all excess.
func newCostGraph(supply []Int128, edges []flowEdge) *costGraph {
	n := len(supply)
	g := &costGraph{
		arcs: make([]flowArc, 2*len(edges)), first: make([]int32, n+1), forward: make([]int32, len(edges)),
		excess: supply, potential: make([]int32, n), level: make([]int32, n), buckets: make([][]int32, 1),
	}

	for _, e := range edges {
		g.first[e.from+1]++
		g.first[e.to+1]++
	}

	for v := range n {
		g.first[v+1] += g.first[v]
	}

	next := slices.Clone(g.first)

	for k, e := range edges {
		there := next[e.from]
		next[e.from]++
		back := next[e.to]
		next[e.to]++

		isOpen := e.capacity.Sign() > 0
		g.arcs[there] = flowArc{to: e.to, reverse: back, cost: 1, left: e.capacity, isOpen: isOpen}
		g.arcs[back] = flowArc{to: e.from, reverse: there, cost: -1, isOpenBack: isOpen}
		g.forward[k] = there
	}

	return g
}

// capacityLeft returns what an edge does not carry.
func (g *costGraph) capacityLeft(edge int) Int128 { return g.arcs[g.forward[edge]].left }

// solve moves all excess to sinks.
func (g *costGraph) solve() {
	for slices.ContainsFunc(g.excess, func(excess Int128) bool { return excess.Sign() > 0 }) {
		g.reprice()
		g.layer()
		g.drain()
	}
}

// reducedCost returns that of an arc from a node. That of its reverse is the negative.
func (g *costGraph) reducedCost(from int32, a *flowArc) int32 {
	return int32(a.cost) + g.potential[a.to] - g.potential[from]
}

// startAtSinks begins a search, and appends the sinks to nodes.
func (g *costGraph) startAtSinks(nodes []int32) []int32 {
	for v, excess := range g.excess {
		g.level[v] = unreached
		if excess.Sign() < 0 {
			g.level[v] = 0
			nodes = append(nodes, int32(v))
		}
	}

	return nodes
}

// reprice adds to each potential the node's reduced distance to the sinks, by Dijkstra's method with a
// bucket per distance. Every node with an excess then has a path of zero reduced cost to a sink.
func (g *costGraph) reprice() {
	g.buckets[0] = g.startAtSinks(g.buckets[0][:0])

	var farthest int32

	for d := int32(0); int(d) < len(g.buckets); d++ {
		for k := 0; k < len(g.buckets[d]); k++ {
			if v := g.buckets[d][k]; g.level[v] == d {
				farthest = d

				g.relax(v)
			}
		}

		g.buckets[d] = g.buckets[d][:0]
	}

	for v, d := range g.level {
		g.potential[v] += min(d, farthest)
	}
}

// relax puts the nodes that can send to v into the buckets of their new distances.
func (g *costGraph) relax(v int32) {
	for i := g.first[v]; i < g.first[v+1]; i++ {
		a := &g.arcs[i]
		if !a.isOpenBack {
			continue
		}

		d := g.level[v] - g.reducedCost(v, a)
		if d >= g.level[a.to] {
			continue
		}

		for int(d) >= len(g.buckets) {
			g.buckets = append(g.buckets, nil)
		}

		g.level[a.to] = d
		g.buckets[d] = append(g.buckets[d], a.to)
	}
}

// layer counts the arcs of zero reduced cost from each node to a sink, and leaves the nodes in the queue,
// the farthest first.
func (g *costGraph) layer() {
	g.queue = g.startAtSinks(g.queue[:0])

	for k := 0; k < len(g.queue); k++ {
		v := g.queue[k]

		for i := g.first[v]; i < g.first[v+1]; i++ {
			if a := &g.arcs[i]; a.isOpenBack && g.level[a.to] == unreached && g.reducedCost(v, a) == 0 {
				g.level[a.to] = g.level[v] + 1
				g.queue = append(g.queue, a.to)
			}
		}
	}

	slices.Reverse(g.queue)
}

// drain passes on the excess of the nodes in the queue. It stops after about as much work as a search
// takes, because the levels have then lost their worth.
func (g *costGraph) drain() {
	g.queue = slices.DeleteFunc(g.queue, func(v int32) bool { return g.excess[v].Sign() <= 0 })

	for k, work := 0, 0; k < len(g.queue) && work <= len(g.arcs); k++ {
		for v := g.queue[k]; g.excess[v].Sign() > 0 && g.level[v] != unreached && work <= 2*len(g.arcs); {
			g.discharge(v)
			work += int(g.first[v+1] - g.first[v])
		}
	}
}

// discharge pushes a node's excess to the level below it. If some is left, it raises the node's level.
func (g *costGraph) discharge(v int32) {
	lowest := int32(unreached)

	for i := g.first[v]; i < g.first[v+1]; i++ {
		a := &g.arcs[i]

		switch {
		case !a.isOpen || g.reducedCost(v, a) != 0:
		case g.level[a.to] >= g.level[v]:
			lowest = min(lowest, g.level[a.to])
		case g.push(v, a):
			return
		}
	}

	if g.level[v] = unreached; int(lowest) < len(g.level) {
		g.level[v] = lowest + 1
	}
}

// push sends what it can of a node's excess along an arc, and reports whether that was all.
func (g *costGraph) push(v int32, a *flowArc) bool {
	amount := smaller(g.excess[v], a.left)
	back := &g.arcs[a.reverse]

	a.left = a.left.Sub(amount)
	back.left = back.left.Add(amount)
	a.isOpen = a.left.Sign() > 0
	a.isOpenBack = true
	back.isOpen = true
	back.isOpenBack = a.isOpen

	hadExcess := g.excess[a.to].Sign() > 0
	g.excess[v] = g.excess[v].Sub(amount)
	g.excess[a.to] = g.excess[a.to].Add(amount)

	if !hadExcess && g.excess[a.to].Sign() > 0 {
		g.queue = append(g.queue, a.to)
	}

	return g.excess[v].Sign() == 0
}
