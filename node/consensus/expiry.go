package consensus

import (
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// sweep drops the intents whose expiry the settled header's time has reached, and marks those that have
// expired by this node's clock since the last sweep.
//
// No clock proves that an intent cannot settle: it may be in a header that this node has not heard of,
// and a header can be decided long after its time. On a quiet network, admission.Heartbeat causes the
// height that ends the wait (docs/decisions/0007-dropped.md).
func (e *Engine) sweep(now time.Time) {
	if e.gate == nil {
		return
	}

	drops := map[intent.ID]intent.Code{}
	for _, p := range e.Pool.Expiring(0, e.gate.MinTime()+1) {
		drops[p.ID] = intent.Expired
	}
	e.drop(drops)
	if e.Pool.HasLeftovers() {
		e.forget(nil) // the records and bundles of evicted intents
	}

	next, detail := now.Unix(), "no new batch can take it, but one that is under way may hold it"
	if w := e.window; w != nil && (!w.union.Closed() || e.sealed() != nil) { // a free header has the time of the clock
		next, detail = e.Executor.DueTime()+1, "it expires before the network's window ends"
		if len(w.union.Intents()) > 0 { // no member checks the time of an empty slice
			next = w.union.Time() + 1
		}
	}

	why := map[intent.ID]*intent.Error{}
	for _, p := range e.Pool.Expiring(e.tick.marked, max(next, e.tick.marked)) {
		why[p.ID] = &intent.Error{Code: intent.Expired, Detail: detail + "; wait until it is dropped"}
	}
	e.Pool.SetReasons(why)
	e.tick.marked = now.Unix()
}
