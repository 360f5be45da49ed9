package watch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// RPC endpoints prune what is old. What they do not show any more other nodes still have: their events are believed because
// the chain of hashes over them ends where the accounts are.

// errHistory is returned for a peer's events that do not lead to what the accounts show.
var errHistory = errors.New("these events do not lead to the vault's account")

// backfill gets the events that no source shows from other nodes. It reports whether they were complete.
func (w *Watcher) backfill(ctx context.Context, good []observation) (bool, error) {
	h := w.askOthers(ctx, good)
	if h == nil {
		return false, nil
	}
	return true, w.adoptBackfill(ctx, h)
}

// askOthers gets the events between the newest verified one and the accounts from another node; nil: none has them all, or they were asked a moment ago.
func (w *Watcher) askOthers(ctx context.Context, good []observation) *backfillRun {
	if w.cfg.History == nil || time.Since(w.historyAsked) < historyPause {
		return nil
	}
	w.historyAsked = time.Now()
	h := &backfillRun{w: w, good: good, base: w.verified.follower.Cut(), generation: w.verified.follower.Generation(), target: w.agreed(eventNumbers(good))}
	err := w.cfg.History.Events(ctx, h.base.Number, h.target, h.addPage)
	if w.noHistory.Record(ctx, err); err != nil {
		return nil
	}
	return h
}

// overtake fetches the events from a peer when more transactions name the vault than an endpoint lists at once. Anyone can cause such a flood
// for the price of the fees; one member with a fast endpoint then serves all others. State that events do not carry is taken from the vault
// account, in place of the transactions up to its slot.
func (w *Watcher) overtake(ctx context.Context, good []observation, sigs []listed) (bool, error) {
	asking, cancel := context.WithTimeout(ctx, overtakeWait)
	defer cancel()
	h := w.askOthers(asking, good)
	if h == nil {
		return false, nil
	}
	at := good[slices.IndexFunc(good, func(s observation) bool { return s.cut.Number == h.target })]
	t, err := w.replayEvents(h, h.target, at.vault, true)
	if err != nil {
		return true, err
	}

	for _, l := range sigs {
		if l.slot <= at.slot {
			t.last, t.slot = l.sig, l.slot
		}
	}
	t.checkpoints = map[uint64]*checkpoint{}
	t.saveCheckpoint()
	w.replaying = nil
	return true, w.match(t, good)
}

// A backfillRun is a run of events from one peer. It is checked as it comes and written to the log, where nothing reads it yet.
type backfillRun struct {
	w      *Watcher
	good   []observation
	base   ledger.Cut
	target uint64

	generation uint32                                     // of base
	inspect    func(e *ledger.Event, at ledger.Cut) error // optional: is shown each event as it comes, and the cut behind it
	at         ledger.Cut
	clear      uint64 // the newest event behind which no height was pending; 0: none
	after      uint32 // generation
}

// addPage checks a page and writes it. The page that reaches the target must meet the accounts there.
func (h *backfillRun) addPage(page []ledger.Event) error {
	if len(page) > 0 && page[0].Number == h.base.Number+1 {
		h.at, h.clear, h.after = h.base, 0, h.generation
	}

	for i := range page {
		e := &page[i]
		if e.Number != h.at.Number+1 || e.Number > h.target {
			return fmt.Errorf("%w: event %d after %d", errHistory, e.Number, h.at.Number)
		}

		h.at = ledger.Cut{Number: e.Number, Hash: e.Next(h.at.Hash)}
		if endsPending(e, h.after) {
			h.clear = e.Number
		}

		if namesGeneration(e) {
			h.after = e.Generation
		}

		for _, s := range h.good {
			if s.cut.Number == e.Number && s.cut.Hash != h.at.Hash {
				return fmt.Errorf("%w: event %d has another hash in an account", errHistory, e.Number)
			}
		}
		if h.inspect != nil {
			if err := h.inspect(e, h.at); err != nil {
				return err
			}
		}
	}

	if err := h.w.cfg.Store.Write(logged(page, h.target)); err != nil {
		return fmt.Errorf("writing the event log: %w", err)
	}

	return nil
}

// adoptBackfill takes the events over: first up to the newest event behind which nothing was pending, so that the rest, with
// the certificate and chunks that are no events, can be replayed from transactions; if those are gone as well, up to the account itself.
func (w *Watcher) adoptBackfill(ctx context.Context, h *backfillRun) error {
	at := slices.IndexFunc(h.good, func(s observation) bool { return s.cut.Number == h.target })
	account := h.good[at].vault
	w.cfg.Logger.Info("watcher: events came from other nodes", "after", h.base.Number, "to", h.target)

	if h.clear != 0 {
		t, err := w.replayEvents(h, h.clear, account, false)
		if err != nil {
			return err
		}

		for _, source := range w.replayOrder(h.good) {
			t.source, w.replaying = source, t
			if err := w.replayTo(ctx, t, h.good); err == nil || ctx.Err() != nil {
				return err
			}

			if t, err = w.replayEvents(h, h.clear, account, false); err != nil {
				return err
			}
		}
	}

	t, err := w.replayEvents(h, h.target, account, true)
	if err != nil {
		return err
	}
	w.replaying = nil

	return w.match(t, h.good)
}

// replayEvents returns the replay after event to, made from the backfilled events in the log.
func (w *Watcher) replayEvents(h *backfillRun, to uint64, account *vault.Vault, pending bool) (*replay, error) {
	t := w.newReplay(noSource)
	for n := h.base.Number + 1; n <= to; n++ {
		b, err := w.cfg.Store.Get(eventKey(n))
		if err != nil {
			return nil, fmt.Errorf("reading event %d: %w", n, err)
		}

		e, err := decodeEvent(n, b)
		if err != nil {
			return nil, err
		}

		if endsPending(&e, t.follower.Generation()) {
			t.unread = unread{}
		}
		t.follower.ApplyEvent(&e)
		t.add(&e, h.base.Hash)

		t.slot = e.Slot
		if sig, err := solana.SignatureFromBase58(e.Signature); err == nil {
			t.last = sig
		}
	}
	t.follower.Adopt(account, pending)
	t.saveCheckpoint()

	return t, nil
}
