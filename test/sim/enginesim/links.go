package enginesim

import (
	"bytes"
	"context"
	"math"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
)

// syncEvery is how often nodes get the bundles and approvals that gossip has not brought.
const syncEvery = 3 * time.Second

// links stand in for the connections between nodes, and for the protocols of package gossip.
type links struct {
	w             *world
	partitions    []partition
	outage, lossy period
	// signed has what members have signed. It saves each node from verifying each vote.
	signed map[intent.Signature]signedMessage
}

// A partition separates the nodes whose bits are set in side from the others.
type partition struct {
	side  int
	until time.Duration
}

type signedMessage struct {
	key     intent.Key
	message []byte
}

func (l *links) verify(key intent.Key, message []byte, sig intent.Signature) bool {
	known, ok := l.signed[sig]
	return ok && known.key == key && bytes.Equal(known.message, message) || intent.VerifySignature(key, message, sig)
}

// connected reports whether a node can reach another, which must be running.
func (l *links) connected(from, to *node) bool {
	separates := func(p partition) bool { return l.w.now < p.until && (p.side>>from.index^p.side>>to.index)&1 == 1 }
	return from == to ||
		to.process != nil && !l.outage.covers(l.w.now) && !slices.ContainsFunc(l.partitions, separates)
}

// isSound reports whether all running nodes reach each other in the usual time.
func (l *links) isSound() bool {
	now := l.w.now
	lasts := func(p partition) bool { return now < p.until }
	return !l.outage.covers(now) && !l.lossy.covers(now) && !slices.ContainsFunc(l.partitions, lasts)
}

// delay draws the time that a message takes.
func (l *links) delay() time.Duration {
	if l.lossy.covers(l.w.now) && l.w.oneIn(4) {
		return l.w.between(0, 3*time.Second)
	}
	return l.w.between(l.w.scenario.Latency/4, l.w.scenario.Latency)
}

// send lets a node take a step when a message arrives. A lossy network loses some and repeats others.
func (l *links) send(from, to *node, take func(to *process)) {
	copies := 1
	if l.lossy.covers(l.w.now) {
		copies = pick(l.w.dice, 0, 0, 1, 1, 2)
	}

	if p := to.process; l.connected(from, to) {
		for range copies {
			p.later(l.delay(), func() { take(p) })
		}
	}
}

// gossip sends something to all other nodes.
func (l *links) gossip(from *node, take func(to *process)) {
	for _, to := range l.w.nodes {
		if to != from {
			l.send(from, to, take)
		}
	}
}

// sync gives each node the approvals of its peers' operators, and the bundles that one peer has pooled.
func (l *links) sync() {
	for _, n := range l.w.nodes {
		p := n.process
		if p == nil {
			continue
		}

		if len(p.Pool.Unbundled()) > 0 { // a write has failed
			p.later(0, p.bundle)
		}

		peers := n.peers()
		for _, peer := range append(peers, n) {
			for _, a := range slices.Concat([]*membership.Approval{peer.approval}, peer.amendments) {
				p.takeApproval(a)
			}
		}
		if len(peers) == 0 {
			continue
		}

		for _, c := range slices.Sorted(slices.Values(peers[0].process.Pool.Bundles(math.MaxInt))) {
			if data := peers[0].process.blocks.held(c); data != nil && !p.Pool.HasBundle(c) {
				l.send(peers[0], n, func(to *process) { to.takeBundle(data) })
			}
		}
	}
}

// takeApproval adds an operator's approval, which can be nil, as membership.Syncer does.
func (p *process) takeApproval(a *membership.Approval) {
	if a == nil || p.status().Epoch != a.Epoch {
		return
	}

	p.later(p.w.links.delay(), func() {
		if now, ok := p.status().Committee(p.File); ok && p.approvals.Add(a, now, p.clock().Unix()) == nil {
			p.Wake.Notify()
		}
	})
}

func (p *process) connected(member intent.Key) bool {
	return slices.ContainsFunc(p.w.nodes, func(n *node) bool {
		return n.key.public == member && p.w.links.connected(p.node, n)
	})
}

func (p *process) connectedToQuorum(members []network.Member) bool {
	weight := uint32(0)
	for _, m := range members {
		if p.connected(m.Key) {
			weight += uint32(m.Weight)
		}
	}
	return network.IsQuorum(weight, members)
}

func (p *process) slices(_ context.Context, from ledger.Instance, take func([]*ledger.Certificate) bool) error {
	for _, peer := range p.peers() {
		if !p.w.scenario.Mesh.answers(peer, p.node) {
			continue
		}

		var list []*ledger.Certificate
		for inst := from; ; inst.Slice++ {
			c := sure(peer.process.Records.Slice(inst))
			if c == nil {
				break
			}

			list = append(list, c)
		}

		if take(list) {
			p.w.reach(FetchedSlice)
			break
		}
	}
	return nil
}

// A certificateSource answers with one certificate at a time. More would start the engine's prefetcher, whose
// goroutines no seed controls.
type certificateSource struct{ p *process }

// Certificates implements consensus.CertificateSource.
func (s certificateSource) Certificates(
	_ context.Context, height uint64, take func([]*ledger.Certificate) (enough, good bool),
) error {
	for _, peer := range s.p.peers() {
		if c := sure(peer.process.Records.Certificate(height)); c != nil {
			if enough, _ := take([]*ledger.Certificate{c}); enough {
				s.p.w.reach(CatchUp)
				break
			}
		}
	}
	return nil
}
