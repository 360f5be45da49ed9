package watching

import (
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

// RPC endpoints prune what is old. What they do not show any more other nodes still have: their events are believed
// because the chain of hashes over them ends where the accounts are.

// eventWait is how much longer than pageWait peers may take for each missing event. An endpoint is read
// at about that pace, so slow peers cannot keep the watcher from its endpoints for long.
const eventWait = time.Second / readRate

// retryShare is the time that a failing source gets for its retries, as a multiple of what the last backfill took.
const retryShare = 4

// backfill gets the events that no source shows in time from other nodes. It reports whether they were complete. It
// asks no peer if it has done so a moment ago.
func (r *replayer) backfill(sc *routine.Scope, good []observation) (bool, error) {
	if sc.Since(r.backfilled) < historyPause {
		return false, nil
	}

	r.backfilled = sc.Now()
	missing := r.trust.agreedAccount(good).cut.Number - r.log.verified.number()
	filled, err := r.backfillWithin(sc, good, pageWait+time.Duration(min(missing, 1<<30))*eventWait)
	r.retriesUntil = sc.Now().Add(retryShare * sc.Since(r.backfilled))

	return filled, err
}

// retriesComeFirst reports whether a poll in which a source has failed should end without a backfill. A source can
// need many polls to get past the transactions that it cannot show, and slow peers would hold up each of them.
func (r *replayer) retriesComeFirst(now time.Time) bool {
	return now.Before(r.retriesUntil) && now.Sub(r.historyAsked) < historyPause
}

// overtake briefly asks peers for events that a source lists too. It does not start the pause of backfill: that source
// may turn out to be pruned, and the peers may need more time.
func (r *replayer) overtake(sc *routine.Scope, good []observation) (bool, error) {
	if sc.Since(r.historyAsked) < historyPause {
		return false, nil
	}

	return r.backfillWithin(sc, good, overtakeWait)
}

// backfillWithin asks peers for the missing events, with a limit on the time that they may take.
func (r *replayer) backfillWithin(sc *routine.Scope, good []observation, limit time.Duration) (bool, error) {
	if !r.cfg.Peers {
		return false, nil
	}

	r.historyAsked = sc.Now()
	asking := sc.WithTimeout(limit)

	d := &download{
		staged: staged{area: peerArea, base: r.log.verified.follower.Cut()},
		target: r.trust.agreedAccount(good).cut,
	}
	defer r.log.discard(peerArea)

	err := r.log.download(asking, d)
	r.cfg.AskedPeers(asking.Unless(err))
	if err != nil {
		return false, nil // It is logged, and the endpoints are asked instead.
	}
	return true, r.adopt(sc, d, good)
}

// adopt commits a peer's events, if enough accounts meet them. What events do not carry comes from the
// account at their end, and reading resumes after that account's slot. No signature of the peer's is used.
func (r *replayer) adopt(sc *routine.Scope, d *download, good []observation) error {
	t := &replay{staged: d.staged, follower: r.log.verified.follower.Clone(), checkpoints: map[uint64]*checkpoint{}}
	err := t.each(r.log.store, d.target.Number, func(e *ledger.Event) error {
		t.follower.ApplyEvent(e)
		t.slot = e.Slot + 1
		return nil
	})
	if err != nil {
		return err
	}

	at := r.trust.agreedAccount(good)
	t.follower.Adopt(at.vault, true)
	t.slot = max(t.slot, at.slot+1)
	t.saveCheckpoint()

	err = r.match(sc, t, good)
	if errors.Is(err, ErrGap) {
		err = r.reachLaterAccount(sc, t, good)
	}
	if err == nil {
		r.cfg.Logger.Info("watcher: events came from other nodes", "after", d.base.Number, "to", d.target.Number)
	}
	return err
}

// reachLaterAccount continues a peer's events with a page of transactions. An account that is ahead of
// the events proves them only once the replay has reached it.
func (r *replayer) reachLaterAccount(sc *routine.Scope, t *replay, good []observation) (err error) {
	highest := r.aimAt(good)
	for _, s := range good {
		if s.cut.Number == highest {
			t.source = s.source
		}
	}

	in := r.trust.newTurn(sc.Now(), t.source)
	defer func() { r.trust.noteResult(sc.Now(), in.source, err) }()

	sigs, err := r.reader.list(sc, t, in)
	if err != nil {
		return err
	}
	if err := r.applyPage(sc, t, in, sigs[:min(len(sigs), r.cfg.ReplayPage)], highest); err != nil {
		return err
	}
	return r.match(sc, t, good)
}
