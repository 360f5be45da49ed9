package enginesim

import (
	"context"
	"crypto/sha512"
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/p2p"
)

// Round messages travel as bytes, in envelopes, and reach an engine only through the product's filter.

func (p *process) openFilter() {
	p.filter = gossip.NewRoundFilter(gossip.FilterConfig{
		Network: p.Network, MaxBatchBytes: uint64(p.File.Params.MaxBatchBytes), Status: p.status,
		Known: p.Records.IgnoresEvidence, Clock: p.clock, Verify: p.w.links.verify,
	})
}

func (p *process) broadcast(m *agreement.Message) {
	if !p.honest() || !p.survives() {
		return
	}

	p.w.oracle.checkRevokesHold(p, m)
	p.w.oracle.noteBody(m)
	p.w.oracle.voted(p, m)
	p.w.giveCues(p.node, m)
	p.w.links.broadcast(p, m, everyone)
}

func (p *process) broadcastEvidence(e agreement.Evidence) {
	if !p.survives() {
		return
	}

	if p.honest() {
		p.w.oracle.accused(p, &e)
	}

	data := e.Encode()

	p.w.reach(Evidence)
	p.w.links.gossip(p.node, func(to *process) { to.takeFrom(p.node, data) })
}

// broadcast sends a round message to the chosen nodes. A liar's own engine hears it too.
func (l *links) broadcast(from *process, m *agreement.Message, chosen func(*node) bool) {
	l.w.record(m.Sig[:])

	if _, known := l.signed[m.Sig]; !known && m.Kind != agreement.Decided {
		l.signed[m.Sig] = signedMessage{from.Self, m.SigningBytes(l.w.net.Hash)}
		if l.w.Story != nil {
			l.w.note("%v sends %v of %s, view %d, %x", from.node, m.Kind, describe(m.Instance), m.View, m.Digest[:3])
		}
	}

	data := l.envelope(from, m)
	l.w.strangers.overhear(data)

	mesh := l.w.scenario.Mesh
	if mesh != nil {
		from.relay.Observe(m, true, from.status().Leader)
	}

	for _, to := range l.w.nodes {
		if isSelf := to == from.node; (isSelf && !from.honest()) || (!isSelf && chosen(to) && mesh.carries(from.node, to)) {
			l.w.noteProposal(m, to)
			l.send(from.node, to, func(to *process) { to.takeFrom(from.node, data) })
		}
	}
}

// envelope wraps a message. To save time, its signature is a hash that only links.verify accepts.
func (l *links) envelope(from *process, m *agreement.Message) []byte {
	sign := func(message []byte) intent.Signature {
		sig := sha512.Sum512(slices.Concat(from.Self[:], message))
		l.signed[sig] = signedMessage{from.Self, message}

		return sig
	}

	return agreement.SignEnvelope(l.w.net.Hash, from.Self, from.sequence.Next(from.clock()), m, sign).Encode()
}

// takeFrom takes a node's round message. Gossip would lower the score of a sender whose message is rejected.
func (p *process) takeFrom(sender *node, data []byte) {
	if verdict := p.takeRound(sender, data); verdict != p2p.Accept && verdict != p2p.Ignore && sender.honest() {
		p.w.fail("%v rejects a round message of %v", p.node, sender)
	}
}

// takeRound gives a round message to the engine if the filter accepts it. A stranger is a nil sender.
func (p *process) takeRound(sender *node, data []byte) p2p.ValidationResult {
	value, verdict := p.filter.Admit(data)
	if verdict != p2p.Accept {
		return verdict
	}

	switch m := value.(type) {
	case *agreement.Evidence:
		p.engine.Receive(consensus.Arrival{Evidence: m})
	case *agreement.Message:
		p.passOn(sender, m, data)
		p.engine.Receive(consensus.Arrival{Message: m, At: p.clock().UnixMilli()})

		if p.liar != nil {
			p.liar.hear(m)
		}
	}

	return verdict
}

// standings polls the members. Once the faults have ended, a Byzantine one answers that it is silent.
func (p *process) standings(
	_ context.Context, inst ledger.Instance, members []network.Member,
) map[intent.Key]agreement.Standing {
	w := p.w
	out := map[intent.Key]agreement.Standing{}

	for _, peer := range p.peers() {
		at, s := peer.process.engine.Standing()

		switch {
		case at != inst || network.IndexOf(members, peer.key.public) < 0:
		case peer.honest():
			w.oracle.checkStanding(peer, inst, s)
			out[peer.key.public] = s
		default:
			out[peer.key.public] = peer.liar.standing(s)
		}
	}

	for _, n := range w.nodes {
		if !n.honest() && w.now >= w.end && network.IndexOf(members, n.key.public) >= 0 {
			out[n.key.public] = agreement.Standing{}
		}
	}

	p.testimony = testimony{inst: inst, standings: out}

	return out
}
