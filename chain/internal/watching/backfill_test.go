package watching

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

// A pruned endpoint lists many transactions in every poll. If the brief request that this causes started the pause of
// the patient one, a peer that needs more than overtakeWait could never supply the events.
func TestABriefRequestToPeersDoesNotSuppressThePatientOne(t *testing.T) {
	w := reopened(t, &memoryLog{})
	r := w.replayer
	r.cfg.Peers = true
	r.cfg.AskedPeers = func(error) {}

	good := []observation{{cut: ledger.Cut{Number: 1}}}
	now := start

	// waitOf returns how long a request waits for peers that do not answer.
	waitOf := func(ask func(*routine.Scope, []observation) (bool, error)) time.Duration {
		began := now

		w.routines.Start(func(sc *routine.Scope) { _, _ = ask(sc, good) })

		for out := w.routines.Step(routine.Input{Now: now}); !out.Done; out = w.routines.Step(routine.Input{Now: now}) {
			now = out.Wake
		}

		return now.Sub(began)
	}

	if got := waitOf(r.overtake); got != overtakeWait {
		t.Errorf("the brief request: got a wait of %v, want %v", got, overtakeWait)
	}

	if got := waitOf(r.overtake); got != 0 {
		t.Errorf("a second brief request: got a wait of %v, want none", got)
	}

	if got := waitOf(r.backfill); got < pageWait {
		t.Errorf("the patient request: got a wait of %v, want %v or more", got, pageWait)
	}
}
