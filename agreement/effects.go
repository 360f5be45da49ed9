package agreement

import (
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An Effect is something that the host does. Perform performs effects in the given order.
type Effect interface{ effect() }

// Persist asks the host to append the record to the vote log and fsync it before any later effect. If that fails, the host performs
// no more effects, neither of this list nor of later ones: the machine's memory is ahead of the log and must be discarded.
type Persist struct{ Record []byte }

// Broadcast asks the host to send the message to all members. The machine has already counted its own vote.
type Broadcast struct{ Message *Message }

// Send asks the host to send the message to one member.
type Send struct {
	To      intent.Key
	Message *Message
}

// Build asks the host for a fresh proposal, since this node leads the view. The host answers with Machine.Built, or not at all.
type Build struct{ View uint32 }

// Validate asks the host whether a header is valid. The host answers with Machine.Validated as soon as it can: a member that is behind
// holds the question until it has caught up or EnterView ends the view. The checks of the clock and the watcher apply only if Fresh. The
// clock is compared with Arrived, the time that the host gave to Receive with the proposal.
type Validate struct {
	View    uint32
	Header  HeaderView
	Body    []byte
	Fresh   bool
	Arrived int64

	// SkipClock is set with Fresh where members of more than a third of the weight have prepared the header: an honest one among them
	// had it in time. A member that was away then does not ask its own clock; everything else about a fresh header it checks.
	SkipClock bool
}

// SetTimer asks the host to call Machine.Fired with this Timer after a duration.
type SetTimer struct {
	Timer Timer
	After time.Duration
}

// EnterView reports that the machine has entered a view. Questions of older views are void. Hosts also show the view in logs and metrics.
type EnterView struct {
	View   uint32
	Leader intent.Key
}

// Decide reports, once, that the instance is decided.
type Decide struct {
	Certificate *ledger.Certificate
	Header      HeaderView
}

// ReportEvidence asks the host to keep, gossip and show evidence that a member has contradicted itself.
type ReportEvidence struct{ Evidence Evidence }

// KeyConflict reports a vote by this key that this machine did not cast: another process has the key. The machine no longer votes, and the host
// must not let a later one vote until a person has looked into it.
type KeyConflict struct{ Vote Vote }

func (Persist) effect()        {}
func (Broadcast) effect()      {}
func (Send) effect()           {}
func (Build) effect()          {}
func (Validate) effect()       {}
func (SetTimer) effect()       {}
func (EnterView) effect()      {}
func (Decide) effect()         {}
func (ReportEvidence) effect() {}
func (KeyConflict) effect()    {}

// A Timer names a timer that the machine has set. One that is out of date does nothing when it fires.
type Timer struct {
	Kind TimerKind
	View uint32
	Seq  uint64
}

// TimerKind is the purpose of a timer.
type TimerKind uint8

// The timers.
const (
	ViewTimer   TimerKind = 1 // the view has lasted long enough
	RepeatTimer TimerKind = 2 // own messages are sent again
)

// A Host performs effects.
type Host interface {
	Persist(record []byte) error
	Broadcast(m *Message)
	Send(to intent.Key, m *Message)
	Build(e Build)
	Validate(e Validate)
	SetTimer(t Timer, after time.Duration)
	EnterView(e EnterView)
	Decide(e Decide)
	ReportEvidence(e Evidence)
	KeyConflict(v Vote)
}

// ErrLog is wrapped by the error of a Perform that could not write the vote log. The machine must not be used again.
var ErrLog = errors.New("the vote log cannot be written; nothing is sent")

// Perform performs the effects in order. It stops at the first record that cannot be written, because a vote must be logged before it is sent.
func Perform(h Host, effects []Effect) error {
	for _, e := range effects {
		switch e := e.(type) {
		case Persist:
			if err := h.Persist(e.Record); err != nil {
				return fmt.Errorf("agreement: %w: %w", ErrLog, err)
			}
		case Broadcast:
			h.Broadcast(e.Message)
		case Send:
			h.Send(e.To, e.Message)
		case Build:
			h.Build(e)
		case Validate:
			h.Validate(e)
		case SetTimer:
			h.SetTimer(e.Timer, e.After)
		case EnterView:
			h.EnterView(e)
		case Decide:
			h.Decide(e)
		case ReportEvidence:
			h.ReportEvidence(e.Evidence)
		case KeyConflict:
			h.KeyConflict(e.Vote)
		}
	}
	return nil
}
