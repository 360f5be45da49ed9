package enginesim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// RelayedVote is the situation in which a node passes on a prepare or a commit of a slice.
const RelayedVote = "relayed vote of a slice"

// LateSlice is the situation in which a node of a mesh confirms a slice that was proposed in a later view.
const LateSlice = "slice of a later view"

// A Mesh has the links on which round messages travel. Nodes relay over them by the product's policy.
// In a scenario without one, all nodes are neighbours and none relays.
type Mesh struct {
	// Missing has pairs of nodes that are not neighbours.
	Missing [][2]int
	// OneWay has pairs that look like neighbours, although nothing gets from the first to the second.
	OneWay [][2]int
	// OneWayFrom is when those links fail.
	OneWayFrom time.Duration
	// TwoFaced is set if liars prepare and commit another digest towards every second node.
	TwoFaced bool
	// Old has one bit per node that relays everything and announces nothing.
	Old int
}

// GenerateMesh returns a scenario with a window, steady payments and drawn links. The honest members always have a
// path to each other, and an observer has a link to one of them.
func GenerateMesh(seed uint64) Scenario {
	const (
		payments = 32
		pause    = 250 * time.Millisecond
	)

	d := dice{Rand: rand.New(rand.NewPCG(seed, 3))}
	members := pick(d, 4, 4, 5, 7)
	honest := members

	s := Scenario{
		Seed: seed, Nodes: slices.Repeat([]Role{{Weight: 1}}, members), Window: 2 * time.Second, MaxIntents: 100,
		Latency: pick(d, 2*time.Millisecond, 20*time.Millisecond), SubmitsOnce: true, Mesh: &Mesh{},
	}

	if d.oneIn(2) {
		honest--
		s.Nodes[honest].Lies = pick(d, Whisper, FalseStanding)
		s.Mesh.TwoFaced = s.Nodes[honest].Lies != Whisper
	}

	if d.oneIn(4) {
		s.Mesh.Old = 1 << d.IntN(members)
	}

	s.Mesh.drawFaults(d, honest)
	s.Mesh.OneWayFrom = pick(d, 0, d.between(3*time.Second, 7*time.Second))

	if d.oneIn(4) {
		s.Nodes = append(s.Nodes, Role{})
		for n := 1; n < members; n++ {
			s.Mesh.Missing = append(s.Mesh.Missing, [2]int{n, members})
		}
	}

	for n := range payments {
		s.Acts = append(s.Acts, Act{Kind: Pay, At: 2*time.Second + time.Duration(n)*pause, Who: n % fundedWallets})
	}

	return s
}

// GenerateMeshWithCrashes is [GenerateMesh] with two nodes that crash during the payments, one after the other.
func GenerateMeshWithCrashes(seed uint64) Scenario {
	s := GenerateMesh(seed)
	d := dice{Rand: rand.New(rand.NewPCG(seed, 4))}
	s.SubmitsOnce = false // A payment can meet a node that is down.

	for _, from := range []time.Duration{3 * time.Second, 7 * time.Second} {
		s.Acts = append(s.Acts, Act{
			Kind: pick(d, Crash, PowerCut), Who: d.IntN(len(s.Nodes)),
			At: d.between(from, from+time.Second), For: d.between(100*time.Millisecond, 3*time.Second),
		})
	}

	return s
}

// drawFaults breaks links among the first nodes, except those from one to the next.
func (m *Mesh) drawFaults(d dice, nodes int) {
	faults := pick(d, nil, &m.Missing, &m.OneWay)

	for from := range nodes {
		for to := range nodes {
			if faults != nil && max(from-to, to-from) > 1 && d.oneIn(2) {
				*faults = append(*faults, [2]int{from, to})
			}
		}
	}
}

func (m *Mesh) areNeighbours(a, b *node) bool {
	return a != b && !slices.Contains(m.Missing, [2]int{a.index, b.index}) &&
		!slices.Contains(m.Missing, [2]int{b.index, a.index})
}

// carries reports whether a round message gets from one node to another in one hop. The mesh can be nil.
func (m *Mesh) carries(from, to *node) bool {
	if m == nil {
		return true
	}

	failed := from.w.now >= m.OneWayFrom && slices.Contains(m.OneWay, [2]int{from.index, to.index})

	return m.areNeighbours(from, to) && !failed
}

// answers reports whether a peer answers a node's request for slices. The mesh can be nil.
func (m *Mesh) answers(peer, asker *node) bool {
	return m == nil || (peer.honest() && m.carries(asker, peer) && m.carries(peer, asker))
}

// reviewRelays does for each node what gossip's runRelay does. A node learns of an announcement one review later.
func (w *world) reviewRelays() {
	mesh := w.scenario.Mesh
	running := slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n.process == nil })
	isNew := func(n *node) bool { return mesh.Old>>n.index&1 == 0 }

	for _, n := range running {
		wantsRelays := func(peer *node) bool { return mesh.areNeighbours(n, peer) && !peer.process.hearsAll }
		n.process.neighboursHearAll = isNew(n) && !slices.ContainsFunc(running, wantsRelays)
	}

	for _, n := range running {
		linked := func(key intent.Key) bool {
			return slices.ContainsFunc(running, func(x *node) bool { return x.key.public == key && mesh.areNeighbours(n, x) })
		}

		p := n.process
		p.hearsAll = isNew(n) && (!n.honest() || p.relay.HearsAll(p.Self, p.status().Members(p.File), linked))
	}
}

// passOn relays a valid round message unless the policy spares it. A liar relays nothing.
func (p *process) passOn(sender *node, m *agreement.Message, data []byte) {
	mesh := p.w.scenario.Mesh
	if mesh == nil || !p.honest() {
		return
	}

	direct := sender != nil && sender.key.public == m.From
	if p.relay.Observe(m, direct, p.status().Leader) && p.neighboursHearAll {
		return
	}

	if m.Instance.Slice != 0 && (m.Kind == agreement.Prepare || m.Kind == agreement.Commit) {
		p.w.reach(RelayedVote)
	}

	for _, to := range p.w.nodes {
		if to != sender && to.key.public != m.From && mesh.carries(p.node, to) {
			p.w.links.send(p.node, to, func(to *process) { to.takeFrom(p.node, data) })
		}
	}
}

// vote sends a liar's prepare or commit.
func (l *liar) vote(v agreement.Vote) {
	if mesh := l.node.w.scenario.Mesh; mesh == nil || !mesh.TwoFaced || v.Instance.Slice == 0 {
		l.say(&agreement.Message{Vote: v}, everyone)
		return
	}

	for side := range 2 {
		v.Digest[0] ^= byte(side)
		l.say(&agreement.Message{Vote: v}, func(to *node) bool { return to.index%2 == side })
	}
}

// noteProposal remembers when a slice is first proposed to an honest node, unless a node still waits for its watcher.
// A proposal that a liar keeps to itself costs a view under any policy, since there is nothing to relay.
func (w *world) noteProposal(m *agreement.Message, to *node) {
	if w.scenario.Mesh == nil || !to.honest() || m.Kind != agreement.Propose || m.View > 0 || m.Attempt > 0 {
		return
	}

	lags := func(n *node) bool {
		if n.process == nil {
			return true
		}

		op := n.process.status().Opening

		return op == nil || op.Cut().Number != w.cluster.events[len(w.cluster.events)-1].Number
	}

	switch {
	case slices.ContainsFunc(w.honestNodes(), lags):
		w.catchUp = m.Instance
		w.catchUp.Slice++
	case m.Instance != w.catchUp:
		w.proposed[m.Instance] = w.now
	}
}

// timeSlice notes how long a node has taken to confirm a slice. A last one also waits for the clock.
func (w *world) timeSlice(n *node, s *ledger.Slice) {
	if w.scenario.Mesh != nil && s.View > 0 {
		w.reach(LateSlice)
	}

	if at, ok := w.proposed[s.Instance]; ok && !s.Last {
		w.result.SliceTimes[n.index] = append(w.result.SliceTimes[n.index], w.now-at)
	}
}
