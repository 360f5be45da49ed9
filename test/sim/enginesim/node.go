package enginesim

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/test/sim/chainsim"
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
	view    *view
	settler *settler
	// approval is its operator's consent to a change of the members, or nil.
	approval *membership.Approval
	// amendments are its operator's approvals of amendments.
	amendments []*membership.Approval
	// backup is the copy that OldDisk and OldHome restore.
	backup backup
	// badReads and badWrites last while operations of the disk can fail. hadBadDisk is set once one has.
	badReads, badWrites period
	hadBadDisk          bool
	stepped             clockStep
	// shortage is the last time that other files have filled its disk.
	shortage shortage
	// mustHalt is set once its process has got evidence that another one has its key.
	mustHalt bool
	// clusterLag is what the guard of its clock has stored.
	clusterLag time.Duration

	// casts has all its votes, and lost is the instance of the newest that its disk has lost.
	casts []cast
	lost  ledger.Instance
	// waived is set once its operator has let it vote without proof or from an old home, and contradicted once it has
	// contradicted a lost vote.
	waived, contradicted bool
	// unaware is set from OldHome until the node has noticed that it lacks votes.
	unaware, hadOldHome bool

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

func (n *node) member(weight uint16) network.Member {
	return network.Member{Name: n.String(), Key: n.key.public, VRF: n.vrf.Public(), Weight: weight}
}

// install gives the node a new home, with the vote log of a key that has never voted.
func (n *node) install() {
	n.view = newView(n)
	n.mark = &markFile{}
	n.replaceDisk(newDisk())
	must(sure(records.OpenVoteLogOn(storage.OpenOn(n.disk), n.key.public, n.mark)).MarkComplete(n.key.public))
}

// replaceDisk replaces the data directory. The vote mark is outside of it.
func (n *node) replaceDisk(d *disk) {
	n.disk = d
	n.settler = &settler{node: n}
	n.clusterLag = clock.UnknownLag
	n.disk.survives, n.mark.disk = n.survives, n.disk
	n.disk.free = n.freeBytes
	n.view.log = &chainsim.Store{}
}

// start starts the node's process, unless it runs or is a Byzantine one after the end of the faults.
func (n *node) start() {
	if n.process != nil || !n.honest() && n.liar.isOver() {
		return
	}

	n.w.note("%v starts", n)
	n.view.restart()

	p := newProcess(n)
	n.process = p
	p.step(p.engine.Tick)
	p.later(0, p.bundle) // the intents whose bundle a crash has lost
	n.view.poll(n.w.scenario.Latency)
}

// stop ends the node's process.
func (n *node) stop() {
	if p := n.process; p != nil {
		p.dead = true
		p.fuse = 0 // a write of the ending engine would revive the process
		p.engine.Stop()
		n.view.stop()

		n.process = nil
		n.hadBadDisk = n.hadBadDisk || n.disk.hasFailed()
		n.disk.failures = failures{}
	}
}

// crashSoon makes the process crash at one of its next writes or messages, so that a step can end anywhere. If it is
// down or about to crash, an act that changes the home waits for the next one.
func (n *node) crashSoon(a Act) {
	p := n.process
	if p == nil || p.crash != nil {
		if a.Kind != Crash && a.Kind != PowerCut && n.w.now < n.w.end {
			n.w.after(fuseTime, func() { n.crashSoon(a) })
		}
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

// crash ends the process, changes the home, and starts the node again when the act is over.
func (n *node) crash(a Act) {
	n.w.note("%v is down", n)
	n.w.oracle.crashed(n)
	n.stop()
	n.changeHome(a.Kind)
	openBlocks(n, storage.OpenOn(n.disk)).collect()
	n.w.after(max(0, a.At+a.For-n.w.now), n.start)
}

// armDisk draws the operation of the next step that fails, if any.
func (n *node) armDisk() {
	w := n.w
	if n.badReads.covers(w.now) && w.oneIn(2) {
		n.disk.failRead = 1 + w.IntN(pick(w.dice, 2, 8, 32))
	}
	if n.badWrites.covers(w.now) && w.oneIn(2) {
		n.disk.failWrite = 1 + w.IntN(pick(w.dice, 3, 8))
	}
}

// disarmDisk lets the reads of peers and of the oracle succeed.
func (n *node) disarmDisk() {
	n.disk.failRead = 0
	n.disk.failWrite = 0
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
