package enginesim

import (
	"crypto/ed25519"
	"math"
	"math/rand/v2"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/storage"
)

// ampleSpace is the free space of a disk that is not full, in bytes.
const ampleSpace = math.MaxInt64

// A shortage is a time in which other files fill a node's disk.
type shortage struct {
	period
	// left is the free space, in bytes. spared counts the writes that still succeed, so that it can begin within a step.
	left   uint64
	spared int
	// refusals is how many more writes it refuses at most, so that it can end within a step.
	refusals int
}

// fullDisks draws full disks for one seed in four, from a stream of its own. Some hit all nodes, as their histories
// grow alike.
func (g *generator) fullDisks() {
	const stream = 11

	d := dice{Rand: rand.New(rand.NewPCG(g.s.Seed, stream))}
	if g.s.isTimed() || !d.oneIn(4) {
		return
	}

	for range 1 + d.IntN(3) {
		at := d.between(0, g.s.End())
		kind := pick(d, FillDisk, CrowdDisk)
		lasts := d.between(10*time.Millisecond, pick(d, time.Second, dropTime))
		victim := d.IntN(len(g.s.Nodes))
		hitsAll := d.oneIn(5)

		g.add(Pay, at, 0, d.IntN(fundedWallets))

		at += d.between(0, time.Second)
		for who := range g.s.Nodes {
			if who == victim || hitsAll {
				g.add(kind, at, lasts, who)
			}
		}
	}
}

// fillDisk lets the disk fill at one of the next writes.
func (n *node) fillDisk(a Act) {
	s := &n.shortage
	s.extend(n.w.now + a.For)

	s.left = 0
	s.spared = n.w.IntN(maxFuse)
	s.refusals = math.MaxInt

	if a.Kind == CrowdDisk {
		s.left = storage.DefaultMinFree - 1
	}

	if a.For < time.Second {
		s.refusals = 1 + n.w.IntN(3)
	}
}

// freeBytes returns the space that a write finds. The operator's commands and a start always find room.
func (n *node) freeBytes() uint64 {
	s := &n.shortage

	switch {
	case n.process == nil || !s.covers(n.w.now) || s.refusals == 0:
		return ampleSpace
	case s.spared > 0:
		s.spared--
		return ampleSpace
	}

	s.refusals--

	return s.left
}

// checkPause checks a process after a step. A paused engine shows that, and still answers for what it had.
func (c *oracle) checkPause(p *process, s *consensus.Status) {
	if !p.engine.Paused() {
		if p.seen.paused {
			c.w.reach(RoomAgain)
		}

		p.seen.paused = false
		p.seen.ready = p.Status.Ready()

		return
	}

	if _, standing := p.engine.Standing(); s.Synced || s.Voting == consensus.Voter || standing.Voting {
		c.w.fail("%v waits for room, and claims to be synced or to vote", p.node)
	}

	if p.seen.ready && s.Opening == nil {
		c.w.fail("%v waits for room, and no longer answers for its state", p.node)
	}

	p.seen.paused = true
	p.seen.restored = false // The next machine must stand where the sent votes have left it.
}

// proveCopy gives the node's process two votes of its key that contradict each other.
func (n *node) proveCopy() {
	p := n.process
	s := p.status()

	vote := func(digest byte) *agreement.Vote {
		v := &agreement.Vote{
			Kind: agreement.Prepare, From: n.key.public, Digest: intent.Hash{digest},
			Instance: ledger.Instance{Epoch: s.Epoch, Height: s.Height + 1, Generation: s.Generation},
		}
		v.Sig = intent.Signature(ed25519.Sign(n.key.private, v.SigningBytes(n.w.net.Hash)))

		return v
	}

	evidence := agreement.NewEvidence(vote(1), vote(2))
	n.shortage.spared = 0
	n.mustHalt = true
	n.contradicted = true

	p.step(func() { p.engine.Receive(consensus.Arrival{Evidence: &evidence}) })
}
