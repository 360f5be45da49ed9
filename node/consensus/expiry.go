package consensus

import (
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/admission"
)

// What an intent's time allows. A wallet that is told that an intent was dropped may sign another in its place, so an intent is
// dropped only when no header can take it any more. Headers carry their own time, which no clock of this node
// decides: an intent that has expired here may stand in a proposal of before, one that this node has not checked yet, or
// that its lock holds. Two things make it certain:
//
//   - The settled header's time has reached the expiry: no later header's time is less.
//   - Or nothing is under way: the node sees the vault and most of the members, its round has not begun, and the expiry
//     is longer past than a member's clock may lag and a proposal may travel.
//
// Until then it waits with the code "expired": no new selection takes it.

// expiryGrace is how long past its expiry an intent can be in a proposal that this node has not heard of: what a proposal's
// time may differ from a member's clock, that member's clock from this one's, and three seconds to travel.
const expiryGrace = 8 * time.Second

// sweep drops what has expired for certain, and marks what has expired since the last sweep.
func (e *Engine) sweep(now time.Time) {
	if e.gate == nil {
		return
	}

	certain := e.gate.MinTime()
	if e.quiet() {
		certain = max(certain, now.Add(-expiryGrace).Unix())
	}
	drops := map[intent.ID]intent.Code{}
	for _, p := range e.Pool.Expiring(0, min(certain+1, now.Unix())) {
		drops[p.ID] = intent.Expired
	}
	e.drop(drops)

	why := map[intent.ID]*intent.Error{}
	for _, p := range e.Pool.Expiring(e.tick.marked, now.Unix()) {
		why[p.ID] = &intent.Error{Code: intent.Expired, Detail: "no new batch can take it; it is dropped when no batch that is under way can hold it"}
	}
	e.Pool.SetReasons(why)
	e.tick.marked = now.Unix()
}

// quiet reports whether no proposal of the current height is under way, as far as a node can know that sees the vault and hears
// most of the members.
func (e *Engine) quiet() bool {
	r := e.round
	return r != nil && r.base == e.settled && r.started.IsZero() && r.machine.Status().Untouched &&
		e.Vault.Err() == nil && !e.sync.behind && e.ConnectedToQuorum(r.members)
}

// sessionOver reports whether a pooled intent's session expired longer ago than any header under way may lag; where there is more
// to it, the intent's own expiry will end it.
func (e *Engine) sessionOver(id intent.ID, now time.Time) bool {
	return e.quiet() && e.newestRefusal(id, now.Add(-expiryGrace)) == intent.SessionExpired
}

// newestRefusal returns the code with which a pooled intent would be refused at the newest cut, or "".
func (e *Engine) newestRefusal(id intent.ID, now time.Time) intent.Code {
	p, ok := e.Pool.Get(id)
	if !ok || e.gate == nil {
		return ""
	}
	if err := e.gate.Admit(&p.Signed.Intent, now.Unix(), e.Pool.FindAsk); err != nil {
		return admission.AsIntentError(err).Code
	}
	return ""
}
