package consensus

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
)

// A height is often over within milliseconds, and a member that votes differently to the two halves of the committee is found out only
// when messages of both halves meet. So the machine of the last decided height still receives messages while the next is decided: it
// votes no more, and the evidence that it finds is kept.

// hearPrevious gives a message to the machine of the height before, if it is of that.
func (e *Engine) hearPrevious(a Arrival) {
	if e.previous == nil || a.Message.Instance != e.previous.Status().Instance {
		return
	}
	effects, err := e.previous.Receive(a.Message, a.At)
	if err != nil {
		e.Logger.Debug("a late message", "from", a.Message.From, "kind", a.Message.Kind, "err", err)
	}
	if err := agreement.Perform(witness{e}, effects); err != nil {
		e.fail(err)
	}
}

// retire keeps the machine of a round that ends decided.
func (e *Engine) retire(r *round) {
	if r.machine != nil && r.machine.Status().Phase == agreement.PhaseDecided {
		e.previous = r.machine
	}
}

// A witness runs the effects of the previous height's machine. That height is over, so it handles only evidence and key conflicts.
type witness struct{ e *Engine }

func (w witness) ReportEvidence(ev agreement.Evidence)  { w.e.addEvidence(ev) }
func (w witness) KeyConflict(v agreement.Vote)          { effectRunner{e: w.e}.KeyConflict(v) }
func (witness) Persist([]byte) error                    { return nil }
func (witness) Broadcast(*agreement.Message)            {}
func (witness) Send(intent.Key, *agreement.Message)     {}
func (witness) Build(agreement.Build)                   {}
func (witness) Validate(agreement.Validate)             {}
func (witness) EnterView(agreement.EnterView)           {}
func (witness) Decide(agreement.Decide)                 {}
func (witness) SetTimer(agreement.Timer, time.Duration) {}
