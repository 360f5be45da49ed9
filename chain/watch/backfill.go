package watch

import (
	"context"
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// RPC endpoints prune what is old. What they do not show any more other nodes still have: their events are believed because
// the chain of hashes over them ends where the accounts are.

// eventWait is how much longer than pageWait peers may take for each missing event. An endpoint is read
// at about that pace, so slow peers cannot keep the watcher from its endpoints for long.
const eventWait = time.Second / readRate

// backfill gets the events that no source shows in time from other nodes. It reports whether they were complete.
func (w *Watcher) backfill(ctx context.Context, good []observation) (bool, error) {
	missing := w.agreedAccount(good).cut.Number - w.verified.number()
	return w.backfillWithin(ctx, good, pageWait+time.Duration(min(missing, 1<<30))*eventWait)
}

// backfillWithin is backfill with a limit on the time that peers may take. It asks no peer if they were
// asked a moment ago.
func (w *Watcher) backfillWithin(ctx context.Context, good []observation, limit time.Duration) (bool, error) {
	if w.cfg.History == nil || time.Since(w.historyAsked) < historyPause {
		return false, nil
	}
	w.historyAsked = time.Now()
	asking, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	d := &download{staged: staged{area: peerArea, base: w.verified.follower.Cut()}, target: w.agreedAccount(good).cut}
	defer w.discard(peerArea)
	err := w.download(asking, d)
	w.noHistory.Record(asking, err)
	if err != nil {
		return false, nil // It is logged, and the endpoints are asked instead.
	}
	return true, w.adopt(ctx, d, good)
}

// agreedAccount returns the account at the newest event that enough sources have reached. Of several it
// returns the earliest, since one source's slot may lie in the future.
func (w *Watcher) agreedAccount(good []observation) observation {
	number := w.agreed(eventNumbers(good))

	var at *observation
	for i := range good {
		if s := &good[i]; s.cut.Number == number && (at == nil || s.slot < at.slot) {
			at = s
		}
	}
	return *at
}

// adopt commits a peer's events, if enough accounts meet them. What events do not carry comes from the
// account at their end, and reading resumes after that account's slot. No signature of the peer's is used.
func (w *Watcher) adopt(ctx context.Context, d *download, good []observation) error {
	t := &replay{staged: d.staged, follower: w.verified.follower.Clone(), checkpoints: map[uint64]*checkpoint{}}
	err := t.each(w.cfg.Store, d.target.Number, func(e *ledger.Event) error {
		t.follower.ApplyEvent(e)
		t.slot = e.Slot + 1
		return nil
	})
	if err != nil {
		return err
	}

	at := w.agreedAccount(good)
	t.follower.Adopt(at.vault, true)
	t.slot = max(t.slot, at.slot+1)
	t.saveCheckpoint()

	err = w.match(t, good)
	if errors.Is(err, ErrGap) {
		err = w.reachLaterAccount(ctx, t, good)
	}
	if err == nil {
		w.cfg.Logger.Info("watcher: events came from other nodes", "after", d.base.Number, "to", d.target.Number)
	}
	return err
}

// reachLaterAccount continues a peer's events with a page of transactions. An account that is ahead of
// the events proves them only once the replay has reached it.
func (w *Watcher) reachLaterAccount(ctx context.Context, t *replay, good []observation) error {
	highest := w.aimAt(good)
	for _, s := range good {
		if s.cut.Number == highest {
			t.source = s.source
		}
	}

	sigs, err := w.listTransactions(ctx, t)
	if err != nil {
		return err
	}
	if err := w.applyPage(ctx, t, sigs[:min(len(sigs), w.cfg.ReplayPage)], highest); err != nil {
		return err
	}
	return w.match(t, good)
}
