package client

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
	"weak"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/wish"
)

// A caller repeats a payment whose wait has failed, but that payment can still settle, or may have. So a client tells
// its open outboxes how each wait has ended.

// failedAt maps the id of a failed payment without a reference to the open outboxes of the client that made it.
//
// A program can fail over by hand, and wait for that id with a second client. The first client's outbox must learn of
// the success, or it would take the next equal payment for a retry. The program passes only the id between the two.
var failedAt recent[weak.Pointer[sync.Map]] //nolint:gochecknoglobals // Two clients share nothing else.

// noteFailure lets the wait of any client end a record without a reference.
func (o *Outbox) noteFailure(r *record, id *intent.ID) {
	if id != nil && r.suffix == openSuffix {
		failedAt.put(*id, weak.Make(o.node.outboxes))
	}
}

// noteWait passes the end of a wait to the client's open outboxes, and a success also to those where it has failed.
func (c *Client) noteWait(ctx context.Context, id intent.ID, end wish.Hint) error {
	err := tellOutboxes(ctx, c.outboxes, id, end)
	if others := failedAt.get(id).Value(); others != nil && others != c.outboxes && end == wish.SaysHeld {
		return errors.Join(err, tellOutboxes(ctx, others, id, end))
	}

	return err
}

func tellOutboxes(ctx context.Context, outboxes *sync.Map, id intent.ID, end wish.Hint) (err error) {
	for _, open := range outboxes.Range {
		if o, ok := open.(*Outbox); ok && (end != wish.SaysHeld || !o.noneOpen.Load()) {
			err = errors.Join(err, o.mu.runSoon(func() error { return o.noteWait(ctx, id, end) }))
		}
	}

	return err
}

// noteWait makes the next equal wish continue one whose wait has failed, and ends that once a wait has succeeded.
// The caller holds o.mu.
func (o *Outbox) noteWait(ctx context.Context, id intent.ID, end wish.Hint) error {
	if err := o.load(); err != nil {
		return err
	}

	records := slices.Collect(maps.Values(o.open))
	if end != wish.SaysHeld {
		records = slices.AppendSeq(records, maps.Values(o.sent))
	}

	switch r := o.findUnnamed(ctx, records, id); {
	case r == nil:
	case end == wish.SaysHeld && r.stage == wish.Uncertain: // The call that has failed is still to be repeated.
	case end == wish.SaysStalled && r.last().Kind != intent.Pay && r.last().Quantity == 0: // It is superseded.
	case r.suffix == sentSuffix && o.isReplaced(r, id): // It has had its retry.
	default:
		err := o.note(r, end)
		o.noteFailure(r, &id)

		return errors.Join(err, atomicfile.SyncDir(o.dir))
	}

	return nil
}

// storeShown stores which attempt a call returns, unless that is the newest. A wait for it can follow a restart.
func (o *Outbox) storeShown(r *record, shown *intent.Signed) error {
	switch path := filepath.Join(o.dir, r.name+shownSuffix); {
	case len(r.attempts) == 1:
		return nil
	case shown.Sig == r.last().Sig:
		return unlessMissing(os.Remove(path))
	default:
		return atomicfile.Write(path, shown.Sig[:], 0o600)
	}
}

// isReplaced reports whether the last call has returned another attempt than the one with an id, which is in r.ids.
// After a restart the newest always counts, since a record of 0.9.0 or earlier has no note.
func (o *Outbox) isReplaced(r *record, id intent.ID) bool {
	if r.reported != nil {
		return id != *r.reported
	}

	awaited := r.attempts[slices.Index(r.ids, id)]
	shown, _ := os.ReadFile(filepath.Join(o.dir, r.name+shownSuffix)) // Few records have one.

	return awaited != r.last() && !bytes.Equal(shown, awaited.Sig[:])
}

// findUnnamed returns the record of an intent if it has no reference and no call works on it. The caller holds o.mu.
func (o *Outbox) findUnnamed(ctx context.Context, records []*record, id intent.ID) *record {
	records = only(records, func(r *record) bool { return o.busy[r.name] == nil })
	if len(records) > 0 && o.network == nil { // An older record can be of a network that is gone.
		newest := slices.MaxFunc(records, func(a, b *record) int { return a.written.Compare(b.written) })
		o.network = o.node.networkOf(ctx, newest.last())
	}

	for _, r := range records {
		for o.network != nil && len(r.ids) < len(r.attempts) {
			r.ids = append(r.ids, idOf(o.network, &r.attempts[len(r.ids)].Intent))
		}

		if slices.Contains(r.ids, id) {
			return r
		}
	}

	return nil
}

// sweepSent removes the sent records whose holds have ended, unless a wait may still open them. The caller holds o.mu.
func (o *Outbox) sweepSent(now time.Time) {
	isAwaited := map[any]bool{}
	for _, id := range o.node.waits.Range {
		isAwaited[id] = true
	}

	for name, r := range o.sent {
		if now.After(r.heldUntil()) && (r.reported == nil || !isAwaited[*r.reported]) {
			delete(o.sent, name)
			_ = o.remove(name) // A file that stays holds nothing, and the next process tries again.
		}
	}
}
