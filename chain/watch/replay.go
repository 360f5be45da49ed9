package watch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// Bounds of one poll.
const (
	signaturePage = 1000 // Solana's limit
	// maxSignaturePages bounds what an endpoint may list: five million transactions that were never replayed.
	maxSignaturePages = 5000
	// replayPage is the number of transactions after which an unfinished replay is saved: a crash loses at most as many requests.
	replayPage = 64 * fetchers
)

// noSource is the source of a replay that was read from the log.
const noSource = -1

// A replay is a follower with its position. Events behind the verified ones count for nothing until they meet enough accounts.
type replay struct {
	staged // staged has the events after the verified one at which the replay started.

	source      int
	follower    *vault.Follower
	last        solana.Signature // last is the transaction replayed last; if it is zero, reading resumes at slot.
	slot        uint64           // slot is that of last, or else the first that was not read.
	checkpoints map[uint64]*checkpoint
	unread      unread // what was set aside; that of base included
	borrowed    bool   // a transaction came from another source
}

// A checkpoint is a replay as it was when it came to an event that some account shows.
type checkpoint struct {
	follower *vault.Follower
	last     solana.Signature
	slot     uint64
	unread   unread
	points   []point // points are those of the events that are staged on disk already, if it is a start.
}

func (t *replay) number() uint64 { return t.follower.Cut().Number }

// apply replays one transaction. A replay that was rewound must pass through its base.
func (t *replay) apply(tx *vault.Transaction) error {
	generation := t.follower.Generation()
	es, err := t.follower.Apply(tx)
	if err != nil {
		return err
	}

	for i := range es {
		if es[i].Number > t.base.Number {
			t.add(&es[i])
		}
		if endsPending(&es[i], generation) {
			t.unread = unread{}
		}
	}
	if t.number() >= t.base.Number && t.follower.Cut() != t.end() {
		return fmt.Errorf("transaction %s does not lead to the verified event %d", tx.Signature, t.base.Number)
	}

	t.last, t.slot = tx.Signature, tx.Slot
	return nil
}

func (t *replay) saveCheckpoint() {
	if n := t.number(); t.checkpoints[n] == nil {
		t.checkpoints[n] = &checkpoint{follower: t.follower.Clone(), last: t.last, slot: t.slot, unread: t.unread}
	}
}

// newReplay begins a replay of the events after the newest verified one.
func (w *Watcher) newReplay(source int) *replay {
	v := w.verified
	from := &checkpoint{follower: v.follower, last: v.last, slot: v.slot, unread: v.unread}
	if len(w.starts) > 0 {
		from = w.starts[0]
	}
	return from.replay(source, v.follower.Cut())
}

// replay returns a replay that goes on from the checkpoint, and stages the events after base.
func (c *checkpoint) replay(source int, base ledger.Cut) *replay {
	return &replay{
		staged: staged{area: replayArea, base: base, points: slices.Clip(c.points)}, source: source,
		follower: c.follower.Clone(), last: c.last, slot: c.slot, unread: c.unread,
		checkpoints: map[uint64]*checkpoint{},
	}
}

// catchUp replays the transactions that one source shows, or else another, until they meet the accounts. An empty log begins at a settled state
// instead, if there is one.
func (w *Watcher) catchUp(ctx context.Context, good []observation, conflict string) error {
	if w.beginAtState(ctx, good) || ctx.Err() != nil {
		return ctx.Err()
	}
	var gap, wrong, failure error

	liars := map[int]error{}
	for _, source := range w.replayOrder(good) {
		err := w.replayFrom(ctx, source, good)
		switch {
		case err == nil:
			w.clearDissent(source, byTransactions)

			for i, e := range liars {
				w.recordDissent(i, byTransactions, e.Error())
			}
			w.gapsInRow = 0

			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, errSlow): // The replay goes on with the next poll, unless a peer is faster.
			_, err := w.backfill(ctx, good)
			return err
		case errors.Is(err, ErrGap):
			gap = err
		case errors.Is(err, ErrMismatch):
			wrong = err
			liars[source] = err
		default:
			failure = err
		}
	}

	if (failure != nil || gap != nil) && w.mayPass() {
		return failure
	}

	if w.retryUnread(ctx, historyPause) {
		return nil
	}

	if filled, err := w.backfill(ctx, good); filled || ctx.Err() != nil {
		return err
	}

	if gap != nil || wrong != nil {
		w.beginAgain(wrong != nil)
	}
	if failure != nil {
		return failure
	}

	err := gap
	if err == nil {
		err = wrong
	}

	if conflict != "" {
		err = fmt.Errorf("%w; %s", err, conflict)
	}
	w.publish(nil, vault.Clock{}, err)

	return err
}

// mayPass counts a poll that ended before what the accounts show, and reports whether it is too
// early to turn to other nodes: the parts of an endpoint need not move together.
func (w *Watcher) mayPass() bool {
	if w.gapsInRow++; w.gapsInRow == 1 {
		w.gapSince = time.Now()
	}
	return w.gapsInRow < gapPolls && time.Since(w.gapSince) < historyPause
}

// replayOrder returns the sources of good observations in their order: first the one that is being replayed, last those whose
// transactions were contradicted or that have just failed to list them.
func (w *Watcher) replayOrder(good []observation) []int {
	w.mu.RLock()
	defer w.mu.RUnlock()
	rank := func(source int) int {
		if w.replaying != nil && w.replaying.source == source {
			return -1
		}

		if w.dissent[source].dissentKind == byTransactions || time.Since(w.unlisted[source]) < w.cfg.RetryPause {
			return 1
		}

		return 0
	}

	out := make([]int, len(good))
	for i := range good {
		out[i] = good[i].source
	}
	slices.SortStableFunc(out, func(a, b int) int { return rank(a) - rank(b) })

	return out
}

// replayFrom continues the replay with a source's transactions, so that one failure does not undo hours of reading.
// The replay may be wrong: it starts again at the verified event after a mismatch, or after a gap if it was another's.
func (w *Watcher) replayFrom(ctx context.Context, source int, good []observation) error {
	if t := w.replaying; t != nil {
		inherited := t.source != source && t.source != noSource
		t.source = source
		err := w.replayTo(ctx, t, good)
		if !errors.Is(err, ErrMismatch) && (!inherited || !errors.Is(err, ErrGap)) {
			return err
		}
	}
	w.replaying = w.newReplay(source)
	err := w.replayTo(ctx, w.replaying, good)
	if errors.Is(err, ErrMismatch) {
		w.replaying = nil
	}
	return err
}

// replayTo replays the source's transactions up to the highest observed event, and commits the events that enough observations confirm.
func (w *Watcher) replayTo(ctx context.Context, t *replay, good []observation) (err error) {
	defer func() {
		if t.borrowed && errors.Is(err, ErrGap) {
			w.spoiled = time.Now()
		}
	}()
	highest := w.aimAt(good)

	sigs, err := w.listTransactions(ctx, t)
	if err != nil {
		return err
	}

	w.backlog.set(w.countUnread(t.source, sigs))

	// Anyone can name the vault in a flood of transactions. One member with a fast endpoint then serves all others.
	if len(sigs) > w.cfg.ReadBurst {
		if filled, err := w.backfillWithin(ctx, good, overtakeWait); filled || ctx.Err() != nil {
			return err
		}
	}

	for len(sigs) > 0 && t.number() < highest {
		n := min(len(sigs), w.cfg.ReplayPage)
		if err := w.applyPage(ctx, t, sigs[:n], highest); err != nil {
			if errors.Is(err, errInconclusive) { // the follower is half through a transaction
				w.replaying = nil
			}
			return err
		}

		sigs = sigs[n:]
		if len(sigs) > 0 && t.number() < highest && t.unread.count() == 0 { // the log keeps no replay that lacks something
			if err := w.saveReplay(t); err != nil {
				return err
			}
			if w.beginAtState(ctx, good) { // a peer with a state has come since
				return nil
			}
		}
	}

	return w.match(t, good)
}

// aimAt notes the events at which a replay must keep a checkpoint, and returns the highest.
func (w *Watcher) aimAt(good []observation) uint64 {
	w.observed = map[uint64]bool{}
	for _, s := range good {
		w.observed[s.cut.Number] = true
	}
	return slices.Max(eventNumbers(good))
}

// match compares a replay with the accounts, and commits as much of it as enough of them agree with.
func (w *Watcher) match(t *replay, good []observation) error {
	var met []uint64

	var others []int
	for _, s := range good {
		switch n := s.cut.Number; {
		case n <= t.base.Number || t.hashAt(n) == s.cut.Hash:
			met = append(met, n)
		case n <= t.number():
			others = append(others, s.source)
		}
	}

	target := w.agreed(met)
	switch {
	case target <= t.base.Number && len(others) > 0 && t.inconclusive():
		return fmt.Errorf("%w: followed to event %d, which the account contradicts%s", ErrGap, t.number(), &t.unread)
	case target <= t.base.Number && len(others) > 0:
		return fmt.Errorf("%w: followed to event %d, which the account contradicts", ErrMismatch, t.number())
	case target <= t.base.Number:
		return fmt.Errorf("%w: the account is at event %d, the transactions shown end at %d%s", ErrGap, w.agreed(eventNumbers(good)), t.number(), &t.unread)
	}

	at := t.checkpoints[target]
	if at == nil { // the replay passed it before any account showed it: it starts again
		w.replaying = nil
		return nil
	}

	if err := w.commit(t, at); err != nil {
		return err
	}

	for _, source := range others {
		w.recordDissent(source, byAccount, "its account is at an event that the vault's transactions do not lead to")
	}

	if !w.publishAgreed(good, t) {
		w.updates.Notify()
	}

	return nil
}

// commit writes what was verified and publishes it.
func (w *Watcher) commit(t *replay, at *checkpoint) error {
	now := &replay{source: noSource, follower: at.follower, last: at.last, slot: at.slot, unread: at.unread}
	n := now.number()

	events, err := t.promote(w.cfg.Store, n)
	if err != nil {
		w.replaying, w.starts = nil, nil
		return err
	}

	var changes []ledger.Change
	began := w.began
	if t.base.Number != w.newest() { // the replay started at a state
		began = w.verified.follower.Cut()
		changes = append(changes, beginning(began))
	}

	changes = append(changes, ledger.Change{Key: []byte(stateKey), Value: encodeReplay(now, began)})
	changes = append(changes, w.unreadChange(&now.unread, began)...)
	if w.replayStored {
		changes = append(changes, ledger.Change{Key: []byte(replayKey)})
	}
	changes = append(append(changes, events...), indexed(n))

	if err := w.cfg.Store.Write(changes); err != nil {
		return fmt.Errorf("writing the event log: %w", err)
	}
	if w.replayStored {
		w.discard(replayArea)
	}
	w.verified, w.replaying, w.replayStored = now, nil, false
	w.starts, w.kept, w.restartPause = nil, nil, 0
	w.backlog.set(0)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.began = began
	w.addPoints(t.points[:n-t.base.Number])
	w.named, w.unreadCount = now.unread.list, now.unread.count() // who sees the events sees what they were proved without

	return nil
}

// saveReplay writes the position of an unverified replay, so that a long one continues after a restart.
func (w *Watcher) saveReplay(t *replay) error {
	if err := t.save(w.cfg.Store, ledger.Change{Key: []byte(replayKey), Value: encodeReplay(t, w.began)}); err != nil {
		return err
	}
	w.replayStored = true
	w.cfg.Logger.Info("watcher: a long replay goes on", "event", t.number(), "slot", t.slot)
	return nil
}

// listTransactions returns the successful transactions that name the vault, after the last one replayed, oldest first.
func (w *Watcher) listTransactions(ctx context.Context, t *replay) ([]listed, error) {
	limit := signaturePage
	opts := &rpc.GetSignaturesForAddressOpts{Limit: &limit, Until: t.last, Commitment: rpc.CommitmentFinalized}

	var out []listed
	for range maxSignaturePages {
		page, more, err := w.listPage(ctx, t.source, opts)
		if endpoints.IsUnknownBound(err) && !opts.Until.IsZero() { // The slot ends the list as well.
			opts.Until = solana.Signature{}
			continue
		}
		if err != nil {
			w.unlisted[t.source] = time.Now()
			return nil, err
		}

		end := false
		for _, s := range page {
			if end = s.Slot < t.slot || s.Signature == t.last; end { // the endpoint has pruned the last one
				break
			}

			if s.Err == nil {
				out = append(out, listed{s.Signature, s.Slot})
			}
		}

		if end || !more {
			break
		}
		opts.Before = page[len(page)-1].Signature
	}
	slices.Reverse(out)

	return out, nil
}
