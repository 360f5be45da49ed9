package consensus

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/grace"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/events"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/metrics"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// Config has the parts that an Engine works with. All are required but for Key and Settler.
type Config struct {
	File    *network.File
	Network intent.Hash        // of the file
	Key     ed25519.PrivateKey // nil: a node that never votes
	Self    intent.Key
	Prover  leader.Prover
	Clock   func() time.Time
	Logger  *slog.Logger
	Metrics metrics.Consensus
	// Verify checks the signatures of votes. If it is nil, the engine uses intent.VerifySignature.
	Verify func(key intent.Key, message []byte, sig intent.Signature) bool

	// Disk.
	Store         *storage.Store
	InitialStates *storage.Bucket // holds the settled state at the start; a peer's newer state comes in another bucket
	VoteLog       VoteLog
	Records       *records.Store
	PoolDisk      *mempool.DiskStore
	Pool          *mempool.Pool
	Blocks        Blocks
	Pins          *admission.BundlePins
	Executor      *batch.Executor

	// The chain.
	Vault   Vault
	Settler Settler // nil: this node does not submit

	// Other nodes.
	Inbox             <-chan Arrival
	Broadcast         func(m *agreement.Message)
	BroadcastEvidence func(e agreement.Evidence)
	Certificates      CertificateSource
	ConnectedToQuorum func([]network.Member) bool           // reports whether a quorum of the members, this node included, is connected
	PinRemotely       func(height uint64, batch ledger.CID) // asks pinning services for a settled batch
	// Connected reports whether a member is connected to this node. nil: every leader is waited for.
	Connected func(member intent.Key) bool
	// NewerState returns a state that a peer has settled and that passes check, at least of a height that this node lacks, and nil if the height can be
	// re-executed. nil: all heights are re-executed.
	NewerState func(ctx context.Context, height uint64, check func(*ledger.State) error) (*snapshot.Staged, error)
	// Standings asks the other members for their part in an instance. nil: none answers.
	Standings func(context.Context, ledger.Instance, []network.Member) map[intent.Key]agreement.Standing
	// Slices asks peers for the certificates of slices from one on, until take accepts an answer. nil: none answers.
	Slices func(ctx context.Context, from ledger.Instance, take func([]*ledger.Certificate) bool) error

	// What others see, and what wakes the engine: something that a round can take is new.
	Status       *LatestStatus
	HeightEvents *events.Bus[HeightEvent]
	Wake         notify.Notifier
}

// An Engine is the one goroutine that owns the settled state and the current round. Everything slow (selection, execution,
// fetching) is done by workers whose results come back as functions that the engine runs. All below Config is the loop's own:
// nothing else reads or writes it.
type Engine struct {
	Config
	schedule leader.Schedule
	timing   agreement.Timing
	results  chan func() // of workers

	ctx    context.Context // of the loop
	failed error           // ends the loop

	// startHeight is the settled height at the start. No intent that was pooled then had settled by it.
	startHeight uint64

	settledState
	sync     catchUp
	silence  silence
	presence presence
	tick     tick
	alarm    time.Time // when the loop wakes by itself; zero: never
	failures recurringFailures

	// The round, nil while the vote log or the vault does not allow one. round.base is settled, or the round is about to end.
	round    *round
	previous *agreement.Machine // of the height before, which hears what comes late
	future   *agreement.FutureMessages
	unused   []ledger.CID // fetched for proposals of heights that are over

	// window is the height that is being decided in slices; nil on a network without a window.
	window *window
	// slicesFrom is the lowest height whose slices can be on disk.
	slicesFrom uint64
	// voided has the voids that are stored and not announced yet.
	voided []HeightEvent
	// objection is why this node confirms no intents, as of the last look at the vault; nil if it does.
	objection  error
	chainClock chainClock
}

// tick is when the engine last did what it does now and then.
type tick struct {
	swept   int64     // the second of the last chores, in unix seconds
	changed time.Time // the newest moment at which an intent became, or will become, proposable
	recheck int64     // when time alone can next change the verdict on a waiting intent, in unix seconds; 0: never
	marked  int64     // free intents that expired before this time, in unix seconds, are marked as expired

	// ripening has the coming moments at which intents become proposable, ascending and up to changed.
	ripening []time.Time
	// ripe is the newest such moment that has passed. A selection from before it is out of date.
	ripe time.Time
	// header is when the settled height was decided, as far as this node knows. The tick counts from it.
	header time.Time
}

// recurringFailures tracks the operations that can fail repeatedly. Each is logged once, and again as
// a warning if it lasts.
type recurringFailures struct {
	events, netting, building grace.Failures
}

// note logs the result of an attempt if it is news.
func (e *Engine) note(f *grace.Failures, message string, err error) {
	if err == nil {
		f.Passed()
		return
	}
	if level, news := f.Record(e.Clock(), message); news {
		e.Logger.Log(e.ctx, level, message, "err", err)
	}
}

// New loads the settled state. The engine runs with Run.
func New(cfg Config) (*Engine, error) {
	if cfg.Verify == nil {
		cfg.Verify = intent.VerifySignature
	}

	p := cfg.File.Params
	e := &Engine{
		Config: cfg, schedule: leader.Draw{}, results: make(chan func()),
		timing: agreement.Timing{View: ms(p.ViewTimeout), PerMiB: ms(p.ViewTimeout) / 4, Max: ms(p.ViewTimeoutMax),
			BuildTime: ms(p.BundleAge), Rebroadcast: max(ms(p.ViewTimeout)/4, 100*time.Millisecond)},
		settledState: settledState{states: cfg.InitialStates},
		silence:      newSilence(cfg.VoteLog),
		future:       agreement.NewFutureMessages(cfg.Network, cfg.Verify),
		sync:         catchUp{certificates: map[uint64]*ledger.Certificate{}},
	}
	if halt := e.VoteLog.HaltState(); halt.Reason != "" && !halt.Moved {
		e.Logger.Error("this node stopped voting and does not begin again by itself; `paradox resume` lets it, once the reason is gone", "reason", halt.Reason)
	}

	var err error
	if e.cache, err = ledger.NewCache(e.states, ledger.CacheSize); err != nil {
		return nil, err
	}
	if e.settled, err = ledger.Load(e.File, e.cache); err != nil {
		return nil, fmt.Errorf("loading the settled state: %w", err)
	}
	e.startHeight, e.tick.header = e.settled.Height(), time.Unix(min(e.settled.Time(), e.Clock().Unix()), 0)
	if err := e.forgetSkipped(); err != nil { // a crash can come between the write of a state and that of the pool
		return nil, err
	}

	last, err := e.Records.Certificate(e.settled.Height())
	if err != nil || last == nil {
		return e, err
	}
	h, err := ledger.ParseHeader(last.Body)
	if err != nil {
		return nil, fmt.Errorf("the certificate of height %d: %w", e.settled.Height(), err)
	}
	e.lastBatch = h.Batch
	e.PinRemotely(h.Height, h.Batch)
	return e, nil
}

// Run is the loop. It returns nil when ctx ends and an error when the node cannot go on (its disk, its vote log).
func (e *Engine) Run(ctx context.Context) error {
	e.ctx, e.silence.began = ctx, e.Clock()
	defer e.leave()
	defer e.stopCatchUp()
	defer e.sync.prefetcher.Stop()
	alarm := time.NewTimer(0)
	defer alarm.Stop()

	for e.advance(); e.failed == nil; e.advance() {
		e.publish()
		e.expect()
		if alarm.Stop(); !e.alarm.IsZero() {
			alarm.Reset(e.alarm.Sub(e.Clock()))
		}

		select {
		case <-ctx.Done():
			return nil
		case <-e.Vault.Updates():
			e.follow()
		case a := <-e.Inbox:
			if a.Evidence != nil {
				e.addEvidence(*a.Evidence)
			} else {
				e.receive(a)
			}
		case done := <-e.results:
			done()
		case <-e.Wake:
			e.poolChanged()
		case <-alarm.C:
		}
	}
	return e.failed
}

// fail ends the loop: to continue would put what is on disk at risk.
func (e *Engine) fail(err error) {
	if e.failed == nil {
		e.failed = err
		e.Logger.Error("the node stops", "err", err)
	}
}

// halt stops voting, also after a restart, for a reason that only a person can judge. The node continues to follow the vault and to serve.
func (e *Engine) halt(why string) {
	if e.VoteLog.Halted() != "" {
		return
	}

	if err := e.VoteLog.Halt(why); err != nil {
		e.fail(err)
	}
	e.Logger.Error("this node stops voting", "reason", why)
	if e.round != nil {
		e.round.machine.Silence()
	}
}

// Retire ends the votes of this node for good, because its key moves to another home. When it returns nil, the key has cast its last vote here.
func (e *Engine) Retire(ctx context.Context) error {
	done := make(chan error, 1)
	retire := func() {
		err := e.VoteLog.Retire()
		e.Logger.Warn("this node stops voting for good: its keys move to another home", "err", err)
		if e.round != nil {
			e.round.machine.Silence()
		}
		done <- err
	}

	select {
	case e.results <- retire:
		return <-done // the loop has taken it, and calls it at once
	case <-ctx.Done():
		return fmt.Errorf("asking the engine to stop voting: %w", ctx.Err())
	}
}

// work runs slow work beside the loop and hands its result back to it. ctx is the round's, or the loop's.
func (e *Engine) work(ctx context.Context, wg *sync.WaitGroup, fn func(ctx context.Context) func()) {
	wg.Add(1)
	go func() {
		defer wg.Done()
		done := fn(ctx)
		select {
		case e.results <- done:
		case <-ctx.Done():
		}
	}()
}

// sign signs a vote's bytes with the member key.
func (e *Engine) sign(message []byte) intent.Signature {
	var sig intent.Signature
	copy(sig[:], ed25519.Sign(e.Key, message))
	return sig
}
