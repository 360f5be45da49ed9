package sim

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/node/internal/chainsim"
)

// idlePoll is the time between two polls of a quiet vault. A poll in every slot would hide an alarm that the engine
// fails to set.
const idlePoll = 4 * slotTime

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

	endpoints []*chainsim.Endpoint
	pool      *chainsim.Pool
	// fault is that of the first of three endpoints, until the faults end.
	fault        chainsim.Fault
	blind, stale period
}

// newView gives most nodes one endpoint, and the others three of which one fails or lies.
func newView(n *node) *view {
	w := n.w
	v := &view{node: n, feePayer: newKeyPair(n.String() + " fees"), wake: notify.New()}
	count := 1

	if w.oneIn(8) {
		count = 3
		v.fault = pick(w.dice, chainsim.Down, chainsim.Flaky, chainsim.Limits, chainsim.Lags, chainsim.Prunes,
			chainsim.Drops, chainsim.Forges, chainsim.Hurries, chainsim.Omits, chainsim.Shifts)
	}

	for i := range count {
		name := fmt.Sprintf("%v/e%d", n, i)
		v.endpoints = append(v.endpoints, chainsim.NewEndpoint(w.cluster.env, w.cluster.Cluster, name, w.scenario.Latency/4))
	}

	v.pool = chainsim.NewPool(v.endpoints...)
	w.cluster.pay(v)

	return v
}

// restart makes the watcher and the settler of a new process.
func (v *view) restart() {
	n := v.node
	w := n.w

	v.checked = 0
	v.log.Fails = v.failsWhenDying
	v.driver = &chainsim.Process{Env: w.cluster.env, Clock: v.steadyClock, Stepped: v.stepped}
	v.Watcher = sure(watch.New(watch.Config{
		File: w.file, Sources: chain.SourcesOf(v.pool), Store: v.log, Wake: v.wake, Poll: idlePoll,
		Logger: n.logger(), Driver: v.driver,
	}))

	must(v.Run(w.ctx))
	n.settler.start(v)
}

// steadyClock returns the node's time as its timers measure it, which no step of its clock changes.
func (v *view) steadyClock() time.Time { return v.node.w.time().Add(v.node.role.Skew) }

// stop ends the watcher and the settler.
func (v *view) stop() { v.driver.Kill() }

func (v *view) failsWhenDying() error {
	if v.node.dying() {
		return errCrashed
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

	for i, e := range v.endpoints {
		switch {
		case v.blind.covers(now):
			e.Set(chainsim.Garbles)
		case v.stale.covers(now):
			e.Set(chainsim.Stands)
		case i == 0 && now < v.node.w.end:
			e.Set(v.fault)
		default:
			e.Set("")
		}
	}
}

// stepped checks the log, and informs the engine, after the watcher has published something.
func (v *view) stepped() {
	if len(v.Updates()) == 0 {
		return
	}

	<-v.Updates()

	checked, err := v.node.w.cluster.CheckLog(v.Watcher, v.checked)
	if err != nil {
		v.node.w.fail("the watcher of %v: %v", v.node, err)
	}

	v.checked = checked
	v.node.process.step(v.node.process.engine.VaultChanged)
}
