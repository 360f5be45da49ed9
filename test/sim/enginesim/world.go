package enginesim

import (
	"container/heap"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"
	"io"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/gossip/relay"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
)

const (
	// startTime is the unix time at which every run begins.
	startTime = 1_800_000_000
	// maxEvents ends a run in which an engine spins.
	maxEvents = 3_000_000
	// maxMembers is the size of the largest committee.
	maxMembers = network.MaxMembers
)

// A Stepper is an engine that takes one step per call. Each method that gives it an input includes that step.
type Stepper interface {
	Receive(a consensus.Arrival)
	VaultChanged()
	PoolChanged()
	// Tick is the first step, and the one at the time of Alarm, which is height.Never if the engine waits for no time.
	Tick()
	Alarm() time.Time
	// Err returns why the engine has stopped.
	Err() error
	// Paused reports whether it waits for room on its disk.
	Paused() bool
	Standing() (ledger.Instance, agreement.Standing)
	Stop()
}

// A Spawn gets the work of one of an engine's workers. It calls run, and later the function that run returns.
type Spawn = func(run func() (done func()))

// Config has what a run needs beside its scenario.
type Config struct {
	NewStepper func(ctx context.Context, cfg consensus.Config, spawn Spawn) (Stepper, error)
	// Story, if it is set, gets one line for everything that happens. It does not change the run.
	Story io.Writer
}

// A Result is the outcome of a run.
type Result struct {
	// Err names the invariant that was broken, and is nil if all held.
	Err error
	// Hash covers the time of every step, every vote, every decision and every event of the vault.
	Hash intent.Hash
	// Recovery is the time from the end of the faults until all covered payments had settled.
	Recovery time.Duration
	// Reached counts the kinds of acts and lies, and the situations, that the run had.
	Reached map[string]int
	// SliceTimes has, by node of a mesh, the times from the first proposal of a slice to its confirmation.
	SliceTimes map[int][]time.Duration
}

// A world is one run.
type world struct {
	Config
	dice
	ctx      context.Context
	scenario *Scenario
	// end is when the faults end.
	end time.Duration

	now    time.Duration
	queue  queue
	posted uint64
	done   bool
	trace  hash.Hash
	result Result

	file     *network.File
	net      *intent.Network
	metrics  *metrics.Metrics
	verifier *intent.Verifier

	nodes   []*node
	links   links
	cluster *cluster
	wallets *wallets
	oracle  *oracle

	strangers strangers
	// overloaded lasts while the workers of all nodes are slow.
	overloaded period
	// cued has the acts that wait for their cues.
	cued []*Act
	// proposed has the time of each instance's first proposal.
	proposed map[ledger.Instance]time.Duration
	// catchUp is the slice after the latest that was proposed while a node waited for its watcher. It is not timed: under
	// any relay policy, that node must first fetch the earlier slices, or pause between its prepares.
	catchUp ledger.Instance
}

// Run runs a scenario until its covered payments have settled or an invariant is broken.
func Run(ctx context.Context, s Scenario, cfg Config) Result {
	w := &world{
		Config: cfg, dice: dice{rand.New(rand.NewPCG(s.Seed, 2))}, ctx: ctx, scenario: &s, end: s.End(),
		trace: sha256.New(), result: Result{Reached: map[string]int{}, SliceTimes: map[int][]time.Duration{}},
		metrics: metrics.New(), proposed: map[ledger.Instance]time.Duration{},
	}
	w.run()

	for _, n := range w.nodes {
		n.stop()
	}

	w.trace.Sum(w.result.Hash[:0])
	return w.result
}

func (w *world) run() {
	defer func() {
		if cause := recover(); cause != nil {
			w.fail("panic: %v\n%s", cause, debug.Stack())
		}
	}()

	w.found()

	for events := 0; !w.done; events++ {
		if events == maxEvents {
			w.fail("an engine spins: the run has taken %d events", events)
		}

		next := heap.Pop(&w.queue).(event)
		w.now = max(w.now+time.Microsecond, next.at) // no two steps have the same time
		next.do()
	}
}

// found makes the network, starts its nodes and schedules the acts.
func (w *world) found() {
	for i, role := range w.scenario.Nodes {
		w.nodes = append(w.nodes, newNode(w, i, role))
	}

	w.file = w.networkFile()
	must(w.file.Validate())

	w.net = w.file.Intents()
	w.verifier = intent.NewVerifier(w.net, 1024)
	w.links = links{w: w, signed: map[intent.Signature]signedMessage{}}
	w.strangers = strangers{w: w}
	w.oracle = newOracle(w)
	w.wallets = newWallets(w)
	w.cluster = newCluster(w)
	w.note("%v", w.scenario)

	for _, n := range w.nodes {
		n.install()
		n.backUp()
		n.start()
	}

	for _, a := range w.scenario.Acts {
		w.schedule(a)
	}

	w.after(w.end, w.endFaults)
	w.every(slotTime, w.cluster.tick)
	w.every(slotTime, w.oracle.checkExecutions)
	w.every(syncEvery, w.links.sync)
	w.every(retryEvery, w.wallets.retry)

	if w.scenario.Mesh != nil {
		w.every(relay.ReviewEvery, w.reviewRelays)
	}
}

func (w *world) networkFile() *network.File {
	s := w.scenario
	f := &network.File{
		Version: network.StrictVersion + int(s.Seed%2), Name: fmt.Sprint("sim-", s.Seed), ProgramID: address("program"),
		CodeHash: codeHash(), Cluster: intent.Hash{1}, Time: startTime - 60,
		WithdrawDelay: uint64(withdrawDelay.Seconds()), DropTime: uint64(dropTime.Seconds()), Gap: network.LocalGap,
		FeeOwner: address("fees"), FeeBps: 10, Mints: []intent.Mint{{Mint: address("mint"), Symbol: "USDC"}},
		MaxAge: intent.MaxAge{Default: lifetime, Ask: lifetime, Session: lifetime}, Params: network.LocalParams(),
		Geometry: s.geometry(),
	}
	for _, n := range w.nodes {
		if n.role.Weight > 0 {
			f.Members = append(f.Members, n.member(n.role.Weight))
		}
	}

	f.Params.MaxIntents, f.Params.CutMargin = s.MaxIntents, s.CutMargin
	if s.Window > 0 {
		f.Params.SetWindow(s.Window, len(f.Members))
	}
	if s.PromptSessions {
		f.Params.PromptSessions = 1
	}
	if s.Standing {
		f.Version = network.StandingVersion
	}
	if s.Splits {
		f.Version = network.SplitVersion
	}
	return f
}

func (w *world) honestNodes() []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return !n.honest() })
}

// time returns the true time.
func (w *world) time() time.Time { return time.Unix(startTime, 0).Add(w.now) }

// fail ends the run. Only the first failure counts.
func (w *world) fail(format string, args ...any) {
	if w.result.Err == nil {
		w.result.Err = fmt.Errorf("at %.3f s: "+format, append([]any{w.now.Seconds()}, args...)...)
		w.note("FAILED: "+format, args...)
	}

	w.done = true
}

// note adds a line to the story.
func (w *world) note(format string, args ...any) {
	if w.Story != nil {
		fmt.Fprintf(w.Story, "%8.3f  %s\n", w.now.Seconds(), fmt.Sprintf(format, args...))
	}
}

// reach counts a situation.
func (w *world) reach(what string) { w.result.Reached[what]++ }

// record adds bytes to the hash of the run, with the present time.
func (w *world) record(data []byte) {
	var now [8]byte
	binary.LittleEndian.PutUint64(now[:], uint64(w.now))
	w.trace.Write(now[:])
	w.trace.Write(data)
}

// after schedules a function.
func (w *world) after(d time.Duration, do func()) {
	w.posted++
	heap.Push(&w.queue, event{at: w.now + d, number: w.posted, do: do})
}

// every schedules a function for the rest of the run.
func (w *world) every(d time.Duration, do func()) {
	w.after(d, func() {
		w.every(d, do)
		do()
	})
}

// An event is a function that is due at a time. Its number orders the events of one time.
type event struct {
	at     time.Duration
	number uint64
	do     func()
}

// A queue is a heap of events, the earliest first.
type queue []event

func (q queue) Len() int      { return len(q) }
func (q queue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(e any)   { *q = append(*q, e.(event)) }

func (q queue) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].number < q[j].number
}

func (q *queue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

// must ends the run if something fails that the simulator has set up to work.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// sure is must for a function with a result.
func sure[T any](value T, err error) T {
	must(err)
	return value
}

// address returns the address of a name, for which no key is needed.
func address(name string) intent.Key { return sha256.Sum256([]byte(name)) }

// A keyPair is the key of a member, a wallet or a session.
type keyPair struct {
	private ed25519.PrivateKey
	public  intent.Key
}

func newKeyPair(name string) keyPair {
	seed := address(name)
	private := ed25519.NewKeyFromSeed(seed[:])
	return keyPair{private, intent.Key(private[ed25519.SeedSize:])}
}
