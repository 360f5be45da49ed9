package sim

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/internal/chainsim"
	"github.com/phantom-paradox/paradox/node/membership"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// maxFuse bounds the writes and messages that a process still makes after it was chosen to crash.
	maxFuse = 16
	// fuseTime is when a process crashes at the latest that has nothing to write.
	fuseTime = 300 * time.Millisecond
)

// A node is a machine with what outlasts its process.
type node struct {
	w     *world
	index int
	role  Role
	key   keyPair
	vrf   *leader.SecretKey

	disk    *disk
	mark    *markFile
	blocks  *blockStore
	view    *view
	settler *settler
	// approval is its operator's consent to a change of the members, or nil.
	approval *membership.Approval
	// rejoined is set once it has voted in a round of which it had lost its votes.
	rejoined bool
	// liar is nil for an honest node.
	liar *liar

	// process is nil while the node is down.
	process *process
}

func newNode(w *world, index int, role Role) *node {
	name := fmt.Sprint("n", index)
	n := &node{w: w, index: index, role: role, key: newKeyPair(name), vrf: sure(leader.NewKey(address(name)))}
	if role.Lies != 0 {
		n.liar = newLiar(n)
	}
	return n
}

// String returns the node's name.
func (n *node) String() string { return fmt.Sprint("n", n.index) }

func (n *node) honest() bool { return n.liar == nil }

func (n *node) clock() time.Time { return n.w.time().Add(n.role.Skew) }

func (n *node) member(weight uint16) network.Member {
	return network.Member{Name: n.String(), Key: n.key.public, VRF: n.vrf.Public(), Weight: weight}
}

// install gives the node a new home, with the vote log of a key that has never voted.
func (n *node) install() {
	n.view, n.mark = newView(n), &markFile{}
	n.replaceDisk()
	must(sure(records.OpenVoteLogOn(storage.OpenOn(n.disk), n.key.public, n.mark)).MarkComplete(n.key.public))
}

// replaceDisk loses the data directory. The vote mark is outside of it.
func (n *node) replaceDisk() {
	n.disk, n.blocks, n.settler = newDisk(), newBlockStore(n), &settler{node: n}
	n.disk.survives, n.mark.disk = n.survives, n.disk
	n.view.log = &chainsim.Store{}
}

// start starts the node's process, unless it runs or is a Byzantine one after the end of the faults.
func (n *node) start() {
	if n.process != nil || !n.honest() && n.liar.isOver() {
		return
	}

	n.w.note("%v starts", n)
	n.view.restart()

	n.process = newProcess(n)
	n.process.step(n.process.engine.Tick)
	n.process.later(0, n.process.bundle) // the intents whose bundle a crash has lost
	n.view.poll(n.w.scenario.Latency)
}

// stop ends the node's process.
func (n *node) stop() {
	if p := n.process; p != nil {
		p.dead = true
		p.engine.Stop()
		n.view.stop()

		n.process = nil
	}
}

// crashSoon makes the process crash at one of its next writes or messages, so that a step can end anywhere.
func (n *node) crashSoon(a Act) {
	p := n.process
	if p == nil || p.crash != nil {
		return
	}

	p.crash, p.fuse = &a, 1+n.w.IntN(maxFuse)
	n.w.after(min(fuseTime, a.For), func() {
		if n.process == p {
			n.crash(a)
		}
	})
}

// survives burns the fuse, and reports whether the process lives to make a write or send a message.
func (n *node) survives() bool {
	p := n.process
	if p == nil {
		return true // it is starting
	}

	if p.fuse > 0 {
		p.fuse--
		p.dead = p.fuse == 0
	}
	return !p.dead
}

// dying reports whether the process has crashed within the present step, whose other effects are then lost.
func (n *node) dying() bool { return n.process != nil && n.process.dead }

// crash ends the process, damages the disk, and starts the node again when the act is over.
func (n *node) crash(a Act) {
	n.w.note("%v is down", n)
	n.w.oracle.crashed(n, a.Kind == LoseDisk)
	n.stop()
	n.blocks.collect()

	switch a.Kind {
	case PowerCut:
		n.disk.cutPower()
	case LoseMark:
		n.mark.text = nil
	case LoseDisk:
		n.replaceDisk()
	}
	n.w.after(max(0, a.At+a.For-n.w.now), n.start)
}

// resume does what `paradox resume` does for a node that has stopped voting, and starts it again.
func (n *node) resume() {
	n.w.note("the operator resumes %v", n)
	n.w.reach(Resumed)

	p := n.process
	if p.check(p.VoteLog.Halt("")); !p.dead {
		n.crash(Act{Kind: Crash, At: n.w.now, For: time.Second})
	}
}

// peers returns the running nodes that this one can reach, in a random order. The work that asks takes a round trip.
func (n *node) peers() (out []*node) {
	for _, i := range n.w.Perm(len(n.w.nodes)) {
		if peer := n.w.nodes[i]; peer != n && n.w.links.connected(n, peer) {
			out = append(out, peer)
		}
	}

	n.process.asked = true
	return out
}
