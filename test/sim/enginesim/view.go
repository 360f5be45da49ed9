package enginesim

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/test/sim/chainsim"
)

// idlePoll is the time between two polls of a quiet vault. A poll in every slot would hide an alarm that the engine
// fails to set.
const idlePoll = 4 * slotTime

// farEndpoint is the longest latency of an endpoint.
const farEndpoint = 800 * time.Millisecond

// A view is a node's real watcher, with its endpoints and its log.
type view struct {
	// Watcher and driver are those of the present process.
	*watch.Watcher
	driver *chainsim.Process

	node     *node
	log      *chainsim.Store
	feePayer keyPair
	wake     notify.Notifier
	// checked is the newest event of the log that has been compared with the chain's.
	checked uint64

	// sound has those of its endpoints that fail only while the node is blind or stale.
	endpoints, sound []*chainsim.Endpoint
	pool             *rpc.Pool
	blind, stale     period
}

// newView gives most nodes one endpoint, and the others two or three of which one fails or lies. If a provider serves
// all nodes, it is that one.
func newView(n *node) *view {
	w := n.w
	v := &view{node: n, feePayer: newKeyPair(n.String() + " fees"), wake: notify.New()}

	liar := w.cluster.provider
	if liar == nil && !w.scenario.isTimed() && w.oneIn(8) {
		liar = w.cluster.newLiar("e0." + n.String())
	}

	v.sound = []*chainsim.Endpoint{w.cluster.newEndpoint("e1."+n.String(), w.scenario.Latency/6)}
	if liar != nil && !w.oneIn(3) {
		v.sound = append(v.sound, w.cluster.newEndpoint("e2."+n.String(), w.between(0, farEndpoint)))
	}

	v.endpoints = slices.Clone(v.sound)
	if liar != nil {
		v.endpoints = slices.Insert(v.endpoints, w.IntN(2), liar)
	}

	w.cluster.pay(v)

	return v
}

func (c *cluster) newEndpoint(name string, latency time.Duration) *chainsim.Endpoint {
	return chainsim.NewEndpoint(c.env, c.Cluster, name, latency)
}

// newLiar returns an endpoint that goes from one fault to another until the faults end.
func (c *cluster) newLiar(name string) *chainsim.Endpoint {
	w := c.w
	draw := func() chainsim.Fault {
		return pick(w.dice, chainsim.Down, chainsim.Flaky, chainsim.Limits, chainsim.Lags, chainsim.Stands, chainsim.Prunes,
			chainsim.Drops, chainsim.Forges, chainsim.Forges, chainsim.Hurries, chainsim.Omits, chainsim.Shifts,
			chainsim.Withholds, chainsim.Backdates, chainsim.Misstates)
	}

	e := c.newEndpoint(name, w.between(0, w.scenario.Latency))
	e.Behave(w.end, w.note, pick(w.dice, chainsim.Foreign, draw(), draw()), draw(), "")

	return e
}

// restart makes the watcher and the settler of a new process.
func (v *view) restart() {
	n := v.node
	w := n.w

	v.checked = 0
	v.log.Fails = v.writeFailure
	v.driver = &chainsim.Process{Env: w.cluster.env, Clock: v.steadyClock, Stepped: v.stepped}
	v.pool = v.driver.NewPool(w.ctx, v.endpoints)
	v.Watcher = sure(watch.New(watch.Config{
		File: w.file, Sources: chainsim.WatchedSources(v.pool), Store: v.log, Wake: v.wake, Poll: idlePoll,
		Logger: n.logger(), Driver: v.driver,
	}))

	must(v.Run(w.ctx))
	n.settler.start(v)
}

// steadyClock returns the node's time as its timers measure it, which no step of its clock changes.
func (v *view) steadyClock() time.Time { return v.node.w.time().Add(v.node.role.Skew) }

// stop ends the watcher and the settler.
func (v *view) stop() { v.driver.Kill() }

// writeFailure returns why the next write of the watcher or the settler fails, or nil.
func (v *view) writeFailure() error {
	if v.node.dying() {
		return errCrashed
	}

	if v.node.freeBytes() < storage.DefaultMinFree {
		return storage.ErrDiskFull
	}

	return nil
}

// poll gives the endpoints their present faults, and wakes the watcher within a time if it would see something new.
func (v *view) poll(within time.Duration) {
	v.setFaults()

	if v.node.process == nil {
		return
	}

	w := v.node.w
	head, shown := v.Head()
	final, slot := w.cluster.Final()
	young := w.cluster.events[final.Number-1].Slot+w.file.Params.CutMargin > shown

	if driver := v.driver; final != head || (young && slot > shown) || v.Err() != nil {
		w.after(w.between(0, within), func() {
			v.wake.Notify()
			driver.Poke()
		})
	}
}

func (v *view) setFaults() {
	now := v.node.w.now

	for _, e := range v.sound {
		switch {
		case v.blind.covers(now):
			e.Set(chainsim.Garbles)
		case v.stale.covers(now):
			e.Set(chainsim.Stands)
		default:
			e.Set("")
		}
	}
}

// stepped checks the watcher, and informs the engine, after it has published something.
func (v *view) stepped() {
	if len(v.Updates()) == 0 {
		return
	}

	<-v.Updates()

	checked, err := v.node.w.cluster.CheckWatcher(v.Watcher, v.endpoints, v.checked)
	if err != nil {
		v.node.w.fail("the watcher of %v: %v", v.node, err)
	}

	v.checked = checked
	v.node.process.step(v.node.process.engine.VaultChanged)

	if p := v.node.process; p != nil && p.honest() {
		v.node.w.oracle.checkObjection(p)
		v.node.w.oracle.checkParked(p)
	}
}
