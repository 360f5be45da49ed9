package consensus

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
)

// A round is the current instance as the engine drives it. base, inst and the seats never change: another instance or settled state gets a new round.
type round struct {
	base *ledger.State // the settled state it stands on
	inst ledger.Instance
	seats
	slicing

	scope
	trigger
	driver
	turn
	proposals
	attendance
	roll
	decisionState
}

// slicing is what a round has on a network with a window.
type slicing struct {
	// union has the slices before the round. Workers read it.
	union *ledger.Union
	// shared are the quotas of the height, which replace the round's own.
	shared *batch.Quotas
	// replays is set if the node has stored the certificate of the round's slice, and follows if its vote
	// log is ahead of that slice. In both cases it casts no vote, because its earlier ones are pruned.
	replays, follows bool
	// fetches is set while a worker asks peers for slices.
	fetches  bool
	approval *approval
}

// seats are the members of the instance. order has each place in members once, in the order in which they lead.
type seats struct {
	members []network.Member
	order   []int
	place   int // of this node in members, or agreement.Observer
}

// A scope holds the round's workers. All run under ctx and count in workers, so that leave can end them and wait: none outlives its round.
type scope struct {
	ctx     context.Context
	cancel  context.CancelFunc
	workers sync.WaitGroup
}

// A trigger holds the state that decides when the round starts. started is zero until this node starts it, or hears that another did, and does not
// change after that.
type trigger struct {
	started time.Time
	dryRun  dryRun // the newest
	// paidUntil rations dry runs: each moves it on by a quarter of the tick, from no earlier than its start.
	paidUntil time.Time
	// byRequest is set if a withdrawal request has started the round.
	byRequest bool
}

// A driver feeds the machine, one call after the other: an effect can lead to the next call, which waits in calls until the machine has
// returned. While the round lasts, calls is empty unless feeding.
type driver struct {
	machine *agreement.Machine
	calls   []func(*agreement.Machine) []agreement.Effect
	feeding bool
	timers  []timer // that the machine has set and that have not fired
	resting bool    // the round was idle at the last look, so its view's timer stands still
}

// A turn is the machine's view with its leader. At most one worker builds a proposal; if build is gone or of another view when it is done, its
// work is dropped.
type turn struct {
	view     uint32
	leader   intent.Key
	build    *agreement.Build // wanted and not yet answered
	building bool
	ownRoots []ledger.CID // pinned by builds; the one build under way appends, and the loop reads after it has left the round
}

// proposals are those that this node has seen, by the digests of their headers. A digest is in checks until its check has an answer, and in
// good once it has passed. held has those in checks whose worker has ended without one: they wait for events of the vault, or for the next try.
type proposals struct {
	checks map[intent.Hash]*checking
	held   map[intent.Hash]bool
	good   map[intent.Hash]*batch.Proposal // executed here, or built
	quotas batch.Quotas
}

// An attendance shows which members hang. changeAt is zero unless the view's proposal changes the members; a member that has said nothing since
// then counts as offline when the view ends.
type attendance struct {
	changeAt time.Time                // when the proposal came
	heard    map[intent.Key]time.Time // the newest message of each member
}

// A decisionState is how the round ends. The decision does not change once it is set; stuck is nil once the decision is executed.
type decisionState struct {
	decision *decision
	stuck    error // why the decision cannot be executed, where that is not a matter of time
}

// decisionOn is the round's decision if it is on this digest and executed.
func (r *round) decisionOn(digest intent.Hash) *decision {
	if r == nil || r.decision == nil || r.decision.digest != digest || r.decision.prop == nil {
		return nil
	}
	return r.decision
}

// executing reports whether the round is decided on this digest and its batch is still being fetched or executed.
func (r *round) executing(digest intent.Hash) bool {
	return r != nil && r.decision != nil && r.decision.digest == digest && r.decision.prop == nil
}

// taken are the intents that the round's proposals take, as far as this node has executed them.
func (r *round) taken() map[intent.ID]bool {
	out := map[intent.ID]bool{}
	if r == nil {
		return out
	}
	for _, p := range r.good {
		for _, id := range p.IDs() {
			out[id] = true
		}
	}
	return out
}

// enter makes the opening's height the current one. What an older generation decided is undone, and what
// it confirmed is void.
func (e *Engine) enter(op *ledger.Opening) {
	if err := e.recordVoids(op.Instance(), nil); err != nil {
		e.fail(err)
		return
	}

	e.undo(op.Instance())
	e.tick.marked = 0 // undone intents are free again
	e.leave()
	e.openWindow(op)
	e.enterRound(op)
}

// enterRound begins the next round of the opening's height: that of its header, or of a slice.
func (e *Engine) enterRound(op *ledger.Opening) {
	e.leave()
	r := e.nextRound(op)
	restored, cert, err := e.restore(r)
	if errors.Is(err, agreement.ErrLogAhead) {
		e.Logger.Warn("the vote log is ahead of the chain as this node sees it; it waits", "instance", r.inst)
		return
	}
	if err == nil {
		r.machine, err = agreement.New(e.machineConfig(r), restored)
	}
	if err != nil {
		e.fail(fmt.Errorf("height %d: %w", r.inst.Height, err))
		return
	}

	r.ctx, r.cancel = context.WithCancel(e.ctx)
	e.round = r
	e.Logger.Debug("round", "instance", r.inst, "leader", r.leader)
	if r.machine.Voted() {
		e.start()
	}

	if r.isSlice() {
		e.nextAsk(r)
	} else {
		e.resume()
	}
	if cert != nil {
		e.resumeSlice(r, cert)
	}
	for _, a := range e.future.Take(r.inst) {
		e.receive(Arrival{Message: a.Message, At: a.Arrived})
	}
}

// nextRound returns the next round of the opening's height, without its machine and scope.
func (e *Engine) nextRound(op *ledger.Opening) *round {
	members, place := op.Members(), agreement.Observer
	if i := network.IndexOf(members, e.Self); i >= 0 && e.Key != nil {
		place = i
	}
	r := &round{
		base: e.settled, inst: op.Instance(),
		seats: seats{members, e.schedule.Order(op.Instance().Height, e.settled.Seed(), members), place},
		proposals: proposals{
			checks: map[intent.Hash]*checking{}, held: map[intent.Hash]bool{}, good: map[intent.Hash]*batch.Proposal{},
		},
		attendance: attendance{heard: map[intent.Key]time.Time{}},
	}

	if w := e.window; w != nil {
		r.union, r.inst, r.order, r.shared = w.union, w.union.Next(), w.leaders(r.order, members), &w.quotas
	}
	r.leader = members[leader.At(r.order, 0)].Key
	return r
}

// restore returns this key's votes of a round, and the certificate of its slice if the node has one.
func (e *Engine) restore(r *round) (*agreement.Restored, *ledger.Certificate, error) {
	if !r.isSlice() {
		votes, err := e.VoteLog.Restore(r.inst)
		return votes, nil, err
	}
	cert, err := e.Records.Slice(r.inst)
	if r.replays = cert != nil; r.replays || err != nil {
		return nil, cert, err
	}

	votes, err := e.VoteLog.Restore(r.inst)
	if r.follows = errors.Is(err, agreement.ErrLogAhead); r.follows {
		err = nil
	}
	return votes, e.window.ahead[r.inst.Slice], err
}

func (e *Engine) machineConfig(r *round) agreement.Config {
	return agreement.Config{
		Network: e.Network, Instance: r.inst, Members: r.members, Order: r.order, Self: r.place,
		Silent: e.VoteLog.Halted() != "" || e.VoteLog.Incomplete() || r.replays || r.follows,
		Sign:   e.sign, Verify: e.Verify, Parse: ParserOf(r.inst),
		Timing: e.timing, MaxBatchBytes: uint64(e.File.Params.MaxBatchBytes),
	}
}

// leave ends the current round's work.
func (e *Engine) leave() {
	if e.round == nil {
		return
	}
	e.round.cancel()
	e.round.workers.Wait()
	e.unused = append(e.unused, e.round.quotas.Blocks()...)
	e.retire(e.round)
	e.round = nil
}

// start begins the round on this node.
func (e *Engine) start() {
	r := e.round
	if r == nil || !r.started.IsZero() {
		return
	}
	r.started = e.Clock()
	e.feed(func(m *agreement.Machine) []agreement.Effect { return m.Start() })
}
