package consensus

import (
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// The machine of package agreement has no clock and no network. The engine feeds it messages, timers and answers, and performs what it wants.

type timer struct {
	at    time.Time
	after time.Duration
	timer agreement.Timer
}

// feed calls the machine and performs what it wants, one call after the other.
func (e *Engine) feed(call func(*agreement.Machine) []agreement.Effect) {
	r := e.round
	r.calls = append(r.calls, call)
	if r.feeding {
		return
	}
	r.feeding = true
	defer func() { r.feeding = false }()
	for len(r.calls) > 0 && e.failed == nil && e.round == r {
		next := r.calls[0]
		r.calls = r.calls[1:]
		if err := agreement.Perform(effectRunner{e, r}, next(r.machine)); err != nil {
			e.fail(err)
		}
	}
}

// receive takes a round message.
func (e *Engine) receive(a Arrival) {
	r := e.round
	if r == nil {
		return
	}
	if a.Message.Kind != agreement.Decided {
		e.presence.hear(a.Message.From, e.Clock())
	}
	if a.Message.Instance != r.inst {
		e.receiveOther(a)
		return
	}
	if a.Message.Kind != agreement.Decided {
		r.heard[a.Message.From] = e.Clock()
		e.Executor.Approvals.MarkResponsive(a.Message.From)
	}

	e.feed(func(m *agreement.Machine) []agreement.Effect {
		effects, err := m.Receive(a.Message, a.At)
		if errors.Is(err, agreement.ErrInvalid) {
			e.Metrics.Invalid.Inc()
			e.Logger.Debug("invalid round message", "from", a.Message.From, "kind", a.Message.Kind, "err", err)
		}
		return effects
	})
	if r.started.IsZero() && e.round == r && r.machine.Status().Phase != agreement.PhaseWaiting {
		r.started = e.Clock()
	}
}

// receiveOther keeps messages of later instances until the own watcher shows them.
func (e *Engine) receiveOther(a Arrival) {
	e.hearPrevious(a)
	e.hearLater(a.Message.Instance)
	err := e.future.Add(e.round.members, e.round.inst, a.Message, a.At)
	if err != nil && !errors.Is(err, agreement.ErrOtherInstance) && !errors.Is(err, agreement.ErrKnown) {
		e.Logger.Debug("message of another instance", "from", a.Message.From, "err", err)
	}
}

// fire runs the timers that are due.
func (e *Engine) fire(now time.Time) {
	r := e.round
	if r == nil {
		return
	}

	idle := e.idle()
	if idle || r.resting {
		r.restartView(now)
	}
	r.resting = idle

	var due []timer
	rest := r.timers[:0]
	for _, t := range r.timers {
		if t.at.After(now) {
			rest = append(rest, t)
		} else {
			due = append(due, t)
		}
	}
	r.timers = rest
	for _, t := range due {
		if e.round == r && (t.timer.Kind != agreement.ViewTimer || !e.fireUnlessIdle(t)) {
			e.fired(t.timer)
		}
	}
}

// awaitTimers sets the alarm for the machine's timers.
func (e *Engine) awaitTimers() {
	if e.round == nil {
		return
	}
	for _, t := range e.round.timers {
		if t.timer.Kind != agreement.ViewTimer || !e.round.resting {
			e.wakeAt(t.at)
		}
	}
}

func (e *Engine) fired(t agreement.Timer) {
	e.feed(func(m *agreement.Machine) []agreement.Effect { return m.Fired(t) })
}

// effectRunner performs the machine's effects.
type effectRunner struct {
	e *Engine
	r *round
}

func (h effectRunner) Persist(record []byte) error             { return h.e.VoteLog.Append(h.r.inst, record) }
func (h effectRunner) Broadcast(m *agreement.Message)          { h.e.Broadcast(m) }
func (h effectRunner) Send(_ intent.Key, m *agreement.Message) { h.e.Broadcast(m) } // gossip reaches all members

func (h effectRunner) Build(b agreement.Build) {
	h.r.build = &b
	h.e.rebuild()
}

func (h effectRunner) Validate(v agreement.Validate) {
	if header, err := ledger.ParseHeader(v.Body); err == nil && header.Members != nil {
		h.r.changeAt = h.e.Clock()
	}
	h.e.validate(v)
}

func (h effectRunner) SetTimer(t agreement.Timer, after time.Duration) {
	h.r.timers = append(h.r.timers, timer{h.e.Clock().Add(after), after, t})
}

func (h effectRunner) EnterView(v agreement.EnterView) {
	if _, heard := h.r.heard[h.r.leader]; !heard && v.View > h.r.view {
		h.e.presence.miss(h.r.leader, absentRounds) // one view is enough to wait for it
	}
	h.r.view, h.r.leader = v.View, v.Leader
	if !h.r.changeAt.IsZero() {
		h.e.missApprovers(h.r)
	}
	if v.View > 0 {
		h.e.Metrics.ViewChanges.Inc()
		h.e.Logger.Info("view change", "height", h.r.inst.Height, "view", v.View, "leader", v.Leader)
	}
	if h.r.build != nil && h.r.build.View != v.View {
		h.r.build = nil
	}
}

func (h effectRunner) Decide(d agreement.Decide) { h.e.decide(d) }

func (h effectRunner) ReportEvidence(ev agreement.Evidence) { h.e.addEvidence(ev) }

func (h effectRunner) KeyConflict(v agreement.Vote) {
	h.e.halt(fmt.Sprintf("another process votes with this node's key, or its home is an older copy (%s at height %d view %d)", v.Kind, v.Instance.Height, v.View))
}

// unheardViews is how many of the longest views a member that hangs counts as offline, if it is not heard before: then a view is lost to a
// change again.
const unheardViews = 10

// missApprovers notes, when a view ends in which a change of the members was proposed, which members have said nothing since.
func (e *Engine) missApprovers(r *round) {
	until := e.Clock().Add(unheardViews * e.timing.Max).Unix()
	for _, m := range r.members {
		if m.Key != e.Self && r.heard[m.Key].Before(r.changeAt) {
			e.Executor.Approvals.MarkUnresponsive(m.Key, until)
		}
	}
	r.changeAt = time.Time{}
}
