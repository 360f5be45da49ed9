package height

import (
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
)

// unheardViews is for how many of the longest views a member that hangs counts as offline, unless it is
// heard before. After that, a view is lost to a change of the members again.
const unheardViews = 10

// A round is one instance of the agreement. subject, inst, leaders and duties never change.
type round struct {
	*height
	subject subject
	inst    ledger.Instance
	// leaders has the places of the members in the order in which they lead this round.
	leaders []int
	duties  []duty

	agreement *agreement.Machine
	// calls wait until the agreement has returned from the call before. It is empty between inputs.
	calls  []func() []agreement.Effect
	view   uint32
	leader intent.Key
	// replays is set if the node has stored the certificate of the round's slice, and follows if its vote
	// log is ahead of that slice. In both cases it casts no vote, because its earlier ones are pruned.
	replays, follows bool

	// heard has the time of each member's newest message. changeAt is when the view's proposal came if that
	// changes the members, and zero otherwise.
	heard    map[intent.Key]time.Time
	changeAt time.Time
	// commitAt is when the first commit came since the node last asked for slices, or zero.
	commitAt time.Time

	trigger
	timers
	turn
	proposals
}

// A duty is something that a round does when its time has come. at changes nothing.
type duty struct {
	at func(*Facts) time.Time
	do func(*Facts)
}

// begin starts the round's agreement from what the disk has, and reports whether it could.
func (r *round) begin(s Stored) (bool, error) {
	decided, ok := r.subject.resume(s)
	if !ok {
		r.note(LogIsAhead, nil)
		return false, nil
	}

	var err error
	r.agreement, err = agreement.New(agreement.Config{
		Network: r.Network, Instance: r.inst, Members: r.members, Order: r.leaders, Self: r.place,
		Silent: s.Silent || r.replays || r.follows, Sign: r.Sign, Verify: r.Verify, Parse: ParserOf(r.inst),
		Timing: r.Timing, MaxBatchBytes: uint64(r.params.MaxBatchBytes),
	}, s.Votes)
	if err != nil {
		return false, fmt.Errorf("restoring height %d: %w", r.inst.Height, err)
	}

	r.leader = r.members[leader.At(r.leaders, 0)].Key
	r.heard = map[intent.Key]time.Time{}
	r.note(RoundBegan, nil)
	if r.agreement.Voted() {
		r.start()
	}
	if decided != nil {
		return true, r.decideBy(decided)
	}
	return true, nil
}

// decideBy decides the round by a certificate that this node has stored or fetched.
func (r *round) decideBy(c *ledger.Certificate) error {
	body, err := ParserOf(r.inst)(c.Body)
	if err != nil {
		return fmt.Errorf("reading a certificate of height %d: %w", r.inst.Height, err)
	}
	r.receive(agreement.NewDecided(r.inst, body.Digest, c), r.now.UnixMilli())
	return nil
}

// isOver reports whether the next round of the height follows.
func (r *round) isOver() bool { return r.window != nil && r.window.union.Next() != r.inst }

// advance does the duties that are due.
func (r *round) advance(f *Facts) {
	r.rest(f)

	for _, d := range r.duties {
		if f.has(d.at(f)) && !r.isOver() {
			d.do(f)
		}
	}
}

// wakeAt returns the next moment at which a duty is due or the round closes, or Never.
func (r *round) wakeAt(f *Facts) time.Time {
	wake := Never()
	await := func(at time.Time) {
		if !f.has(at) {
			wake = earliest(wake, at)
		}
	}
	await(onlyIf(r.decision == nil, r.subject.closesAt(f)))

	for _, d := range r.duties {
		await(d.at(f))
	}

	return wake
}

func (r *round) closes(f *Facts) bool { return f.has(r.subject.closesAt(f)) }

func (r *round) note(what News, err error) {
	r.emit(Note{What: what, Instance: r.inst, View: r.view, Member: r.leader, Err: err})
}

// hear notes that the sender of a message, of any instance, is present. Anyone can pass on a decision.
func (r *round) hear(msg *agreement.Message) {
	if msg.Kind != agreement.Decided {
		r.presence.hear(msg.From, r.now)
	}
}

// receive takes a message of the round.
func (r *round) receive(msg *agreement.Message, arrived int64) {
	r.hear(msg)
	if msg.Kind != agreement.Decided {
		r.heard[msg.From] = r.now
		r.emit(Mark{Member: msg.From})
	}
	if msg.Kind == agreement.Commit && r.commitAt.IsZero() {
		r.commitAt = r.now
	}

	r.feed(func() []agreement.Effect {
		effects, err := r.agreement.Receive(msg, arrived)
		if errors.Is(err, agreement.ErrInvalid) {
			r.emit(Note{What: InvalidMessage, Instance: r.inst, View: msg.View, Member: msg.From, Err: err})
		}
		return effects
	})
	if r.started.IsZero() && r.agreement.Status().Phase != agreement.PhaseWaiting {
		r.started = r.now
	}
}

// isNews reports whether the refusal of a message says more than that it is old or known.
func isNews(err error) bool {
	return err != nil && !errors.Is(err, agreement.ErrOtherInstance) && !errors.Is(err, agreement.ErrKnown)
}

// feed calls the agreement and handles its effects. A call that an effect causes waits for its turn.
func (r *round) feed(call func() []agreement.Effect) {
	r.calls = append(r.calls, call)
	if len(r.calls) > 1 {
		return
	}

	for ; len(r.calls) > 0; r.calls = r.calls[1:] {
		for _, effect := range r.calls[0]() {
			r.handle(effect)
		}
	}
}

func (r *round) handle(effect agreement.Effect) {
	switch x := effect.(type) {
	case agreement.Persist:
		r.emit(Persist{Instance: r.inst, Record: x.Record})
	case agreement.Broadcast:
		r.emit(Broadcast{Message: x.Message})
	case agreement.Send:
		r.emit(Broadcast{Message: x.Message}) // gossip reaches all members
	case agreement.Build:
		r.wanted = &x
	case agreement.Validate:
		if h, err := ledger.ParseHeader(x.Body); err == nil && h.Members != nil {
			r.changeAt = r.now
		}
		r.validate(x)
	case agreement.SetTimer:
		r.running = append(r.running, timer{x.Timer, x.After, r.now.Add(x.After)})
	case agreement.EnterView:
		r.enterView(x)
	case agreement.Decide:
		r.decide(x)
	default:
		r.report(effect)
	}
}

// report passes on evidence and conflicts of this node's key, and ignores other effects.
func (e *env) report(effect agreement.Effect) {
	switch x := effect.(type) {
	case agreement.ReportEvidence:
		e.emit(Accuse{Evidence: x.Evidence})
	case agreement.KeyConflict:
		e.emit(Halt{Reason: fmt.Sprintf(
			"another process votes with this node's key, or its home is an older copy (%s at height %d view %d)",
			x.Vote.Kind, x.Vote.Instance.Height, x.Vote.View)})
	}
}

func (r *round) enterView(v agreement.EnterView) {
	if _, heard := r.heard[r.leader]; !heard && v.View > r.view {
		r.presence.miss(r.leader, absentRounds) // one view is enough to wait for it
	}

	r.view, r.leader = v.View, v.Leader
	if v.View > 0 {
		r.note(ViewChanged, nil)
	}
	if r.wanted != nil && r.wanted.View != v.View {
		r.wanted = nil
	}

	// A member that has said nothing since a change of the members was proposed hangs.
	until := r.now.Add(unheardViews * r.Timing.Max).Unix()
	for _, m := range r.members {
		if m.Key != r.Self && r.heard[m.Key].Before(r.changeAt) {
			r.emit(Mark{Member: m.Key, Until: until})
		}
	}

	r.changeAt = time.Time{}
}
