package enginesim

import (
	"encoding/binary"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/node/events"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/node/gossip/relay"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// noAlarm is the alarm of a process that waits for no time.
const noAlarm = time.Duration(math.MaxInt64)

// A process is a node from one start until it crashes. Its parts are wired as in node/graph.go.
type process struct {
	*node
	consensus.Config
	engine    Stepper
	admitter  *admission.Admitter
	approvals *membership.Approvals
	events    <-chan consensus.HeightEvent
	blocks    *blockStore
	votes     *records.VoteLog
	filter    *gossip.RoundFilter
	sequence  agreement.Sequence
	// restored is the disk as it was at the start.
	restored diskView
	// testimony is the answer to its last poll of the members.
	testimony testimony

	// alarm is the time of the run for which a tick is scheduled, or noAlarm.
	alarm time.Duration
	// asked is set when the work that runs asks a peer.
	asked bool

	// crash is the act that ends the process after fuse more writes and messages. dead is set once it has.
	crash *Act
	fuse  int
	dead  bool

	seen observed

	// hearsAll is what the node announces in a mesh, and neighboursHearAll what it knows of its neighbours.
	hearsAll, neighboursHearAll bool
	relay                       relay.Policy
}

func newProcess(n *node) *process {
	w, store := n.w, storage.OpenOn(n.disk)
	must(snapshot.DeleteUnusedState(store))

	p := &process{node: n, alarm: noAlarm, blocks: openBlocks(n, store), restored: n.disk.present}
	p.votes = sure(records.OpenVoteLogOn(store, n.key.public, n.mark))
	p.Config = consensus.Config{
		File: sure(snapshot.Settled(store, w.file)).File(), Network: w.net.Hash, Self: n.key.public, Prover: n.vrf,
		Clock: p.clock, Guard: n.newGuard(), Logger: n.logger(), Metrics: w.metrics.Consensus, Verify: w.links.verify,
		Store: store, VoteLog: p.votes, Blocks: p.blocks, StateMemory: n.stateMemory(),
		Vault: n.view, Settler: n.settler, PinRemotely: func(uint64, ledger.CID) {},
		Broadcast: p.broadcast, BroadcastEvidence: p.broadcastEvidence,
		Certificates: certificateSource{p}, Standings: p.standings, Slices: p.slices, Unrelayed: p.relay.Unrelayed,
		Connected: p.connected, ConnectedToQuorum: p.connectedToQuorum,
		Status: consensus.NewLatestStatus(), HeightEvents: events.New[consensus.HeightEvent](), Wake: notify.New(),
	}
	if n.honest() { // the engine of a liar only observes
		p.Key = n.key.private
	}

	var err error

	p.InitialStates, p.Records, err = snapshot.OpenState(store)
	must(err)
	p.openIntake()
	p.openFilter()

	if w.scenario.Prunes || w.scenario.Jumps {
		p.NewerState = p.newerState
	}
	if w.scenario.Prunes {
		p.startPruner()
	}

	cfg := p.Config
	if n.honest() {
		cfg.Logger = slog.New(engineHandler{storyHandler{slog.DiscardHandler, n}})
	}

	p.events, _ = p.HeightEvents.Subscribe()
	p.engine = sure(w.NewStepper(w.ctx, cfg, p.spawn))
	return p
}

// openIntake makes the pool, the admitter, the approvals and the executor.
func (p *process) openIntake() {
	w := p.w
	net, verifier := w.net, w.verifier
	if p.File != w.file {
		net = p.File.Intents()
		verifier = intent.NewVerifier(net, 1024)
	}

	readBundle := func(c ledger.CID) ([]byte, error) { return p.blocks.Get(w.ctx, c) }
	p.PoolDisk = sure(mempool.OpenDisk(mempool.DiskConfig{Store: p.Store, ReadBundle: readBundle, Logger: p.Logger}))
	p.Pool = sure(mempool.New(net, p.PoolDisk, admission.ClosedGate{}))
	p.Pins = sure(admission.NewBundlePins(w.ctx, p.Pool, p.blocks))
	p.admitter = admission.New(admission.Config{
		Network: net, Verifier: verifier, Pool: p.Pool, Outcomes: p.Records, Ready: p.Status.Ready,
		Added: []notify.Notifier{p.Wake}, Metrics: w.metrics.Admission, Clock: p.clock, Witness: p.Guard.Witness,
		Window: admission.Window{Length: w.scenario.Window, Union: func() *ledger.Union { return p.status().Union }},
	})

	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], w.Uint64())

	p.approvals = sure(membership.New(w.net.Hash, p.Self, sure(membership.OpenDisk(p.Store)), p.connected))
	p.Executor = batch.New(batch.Config{
		File: p.File, Pool: p.Pool, Verifier: verifier, Blocks: p.blocks, Approvals: p.approvals, Cutoffs: p.Records,
		Metrics: w.metrics.Batch, Clock: p.clock, Random: rand.NewChaCha8(seed), Serial: true,
	})
}

func (p *process) status() *consensus.Status { return p.Status.Status() }

// later takes a step after a time, if the process still runs.
func (p *process) later(d time.Duration, input func()) {
	p.w.after(d, func() { p.step(input) })
}

// step gives the process an input, and deals with what follows from it.
func (p *process) step(input func()) {
	if p.dead {
		return
	}

	p.w.record(p.Self[:1])
	p.armDisk()
	input()
	p.disarmDisk()

	if len(p.Wake) > 0 && !p.dead {
		<-p.Wake
		p.later(0, p.engine.PoolChanged)
	}

	p.w.oracle.observe(p)

	switch {
	case p.node.process != p: // the input has ended it
	case p.dead:
		p.w.reach(CrashWithinStep)
		p.node.crash(*p.crash)
	case p.disk.flushFailed || (p.engine.Err() != nil && p.disk.hasFailed()):
		p.exit()
	case p.isAmended():
		p.restart()
	case p.engine.Err() != nil:
		p.w.fail("%v has stopped: %v", p.node, p.engine.Err())
	default:
		p.setAlarm()
		if p.liar != nil {
			p.liar.lead(p)
		}
	}
}

// exit ends a process that a failure of its disk has stopped. A supervisor starts it again. After a flush has failed,
// the system may have dropped what was not flushed.
func (p *process) exit() {
	a := Act{Kind: Crash, At: p.w.now, For: p.w.between(0, time.Second)}
	if p.disk.flushFailed {
		a.Kind = PowerCut
	}
	if p.crash != nil && p.crash.Kind != Crash {
		a = *p.crash
	}

	p.w.reach(StoppedByDisk)
	p.node.crash(a)
}

// setAlarm schedules a tick for the engine's alarm. Like a timer, it does not follow a step of the clock. A tick for an
// alarm that has moved meanwhile does nothing.
func (p *process) setAlarm() {
	due := noAlarm
	if at := p.engine.Alarm(); !at.Equal(height.Never()) {
		due = p.w.now + max(0, at.Sub(p.clock()))
	}
	if due == p.alarm {
		return
	}

	p.alarm = due
	if due == noAlarm {
		return
	}

	p.w.after(due-p.w.now, func() {
		if due == p.alarm {
			p.alarm = noAlarm
			p.step(p.engine.Tick)
		}
	})
}

// spawn runs the work of a worker a little later, and gives its result to the engine after another while.
func (p *process) spawn(run func() (done func())) {
	p.later(p.workTime(), func() {
		p.asked = false
		revokes := p.proposableRevokes()
		done := run()

		takes := p.workTime()
		if p.asked {
			takes += p.w.links.delay() + p.w.links.delay()
		}
		if p.asked && !p.w.links.isSound() {
			p.seen.lateAnswer.extend(p.w.now + takes)
		}
		p.later(takes, func() {
			p.seen.revokes = revokes
			done()

			p.seen.revokes = nil
		})
	})
}

// workTime draws how long a worker waits or works. While faults last, a machine is at times overloaded.
func (p *process) workTime() time.Duration {
	if p.w.overloaded.covers(p.w.now) || (p.w.now < p.w.end && !p.w.scenario.isTimed() && p.w.oneIn(32)) {
		return p.w.between(0, 300*time.Millisecond)
	}
	return p.w.between(0, time.Millisecond)
}

// submit takes intents from a wallet, and returns the node's verdicts. They are nil if the node gives no answer.
func (p *process) submit(list ...*intent.Signed) (verdicts []outcome.Verdict) {
	p.step(func() {
		verdicts, _ = p.admitter.Submit(p.w.ctx, list)
		p.disarmDisk()

		for _, v := range verdicts {
			if v.Err == nil && !p.dead {
				p.w.oracle.acknowledged(p, p.w.wallets.byID[*v.ID])
			}
		}

		p.armDisk()
		p.bundle()
	})
	return verdicts
}

// takeBundle pools the intents of a peer's bundle, as gossip does.
func (p *process) takeBundle(data []byte) {
	if checked, err := p.admitter.CheckBundle(p.w.ctx, data); err == nil {
		_, _, err = p.Pins.Pin(p.w.ctx, data, func(c ledger.CID) error { return p.admitter.AddBundle(p.w.ctx, c, checked) })
		p.check(err)
	}
	p.bundle()
}

// commitSoon commits the store's deferred writes after the time for which they wait in a real node.
func (p *process) commitSoon() {
	p.later(storage.DefaultMaxDelay, func() { p.check(p.Store.CommitDeferred(storage.Buffered)) })
}

// bundle packs and gossips the intents that have no bundle, as admission.Bundler does.
func (p *process) bundle() {
	p.commitSoon()

	entries := p.Pool.Unbundled()
	if len(entries) == 0 {
		return
	}

	list, ids := make([]*intent.Signed, len(entries)), make([]intent.ID, len(entries))
	for i, e := range entries {
		list[i], ids[i] = e.Signed, e.ID
	}

	data := intent.EncodeList(list)
	_, kept, err := p.Pins.Pin(p.w.ctx, data, func(c ledger.CID) error {
		return p.Pool.SetBundle(c, ids, p.clock().UnixMilli())
	})
	if p.check(err); kept && p.survives() {
		p.Wake.Notify()
		p.w.links.gossip(p.node, func(to *process) { to.takeBundle(data) })
	}
}

// check ends the run on an error that no fault explains.
func (p *process) check(err error) {
	if err != nil && !p.dead && !p.disk.hasFailed() && !storage.IsFull(err) {
		p.w.fail("%v: %v", p.node, err)
	}
}
