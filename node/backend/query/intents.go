package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// known returns the status of a pooled or recorded intent. It reads the pool before the records,
// because an intent is recorded before it leaves the pool.
func (rd *Reader) known(ctx context.Context, id intent.ID, recorded *recordedIntents) (*wire.IntentStatus, error) {
	if e, ok := rd.Pool.Get(id); ok {
		return rd.pooled(e)
	}
	s, ok, err := rd.Records.Outcome(id)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, rd.notKept()
	}
	out := &wire.IntentStatus{ID: id, State: s.State, Received: s.Received / 1000}
	signed, err := recorded.read(ctx, &s)
	if err != nil && !errors.Is(err, storage.ErrNotFound) {
		return nil, fmt.Errorf("the bytes of %s: %w", id, err)
	}

	if signed != nil {
		if out.Intent, err = signed.JSON(rd.Net); err != nil {
			return nil, fmt.Errorf("the bytes of %s: %w", id, err)
		}
	}
	if s.State == outcome.Dropped {
		out.Dropped, out.Progress = &wire.Why{Code: s.Code}, &wire.Progress{Step: wire.StepDropped}
		if signed != nil && signed.Kind == intent.Ask {
			out.Successor, err = rd.successorOf(id, &signed.Intent)
			return out, err
		}
		return out, nil
	}
	if err := rd.settledAt(out, s.Height); err != nil {
		return nil, err
	}
	return out, nil
}

// settledAt fills in the height that the records name for an intent.
func (rd *Reader) settledAt(out *wire.IntentStatus, height uint64) error {
	k, err := rd.round(height)
	if errors.Is(err, wire.ErrNotFound) && !isPruned(err) { // its payer must not take the intent for unknown
		err = fmt.Errorf("%w: its round is missing", storage.ErrCorrupted)
	}
	if err != nil {
		return fmt.Errorf("height %d, which took %s: %w", height, out.ID, err)
	}
	return rd.accepted(out, k)
}

// pooled returns the status of an intent in the pool, which is pending or taken by a provisional outcome.
func (rd *Reader) pooled(e mempool.Entry) (*wire.IntentStatus, error) {
	text, err := e.Signed.JSON(rd.Net)
	if err != nil {
		return nil, fmt.Errorf("pooled intent %s: %w", e.ID, err)
	}
	out := &wire.IntentStatus{ID: e.ID, State: wire.Pending, Intent: text, Received: e.Received / 1000,
		Pending: rd.whyPending(&e)}

	if !e.Accepted() {
		out.Progress = rd.pooledProgress(e, out.Pending)
		return out, nil
	}
	k, err := rd.round(e.ReservedBy)
	if errors.Is(err, wire.ErrNotFound) {
		out.Progress = rd.pooledProgress(e, out.Pending) // the height has just been undone
		return out, nil
	}
	if err != nil {
		return nil, err
	}
	out.Pending = nil
	return out, rd.accepted(out, k)
}

// accepted fills in the height that accepted an intent.
func (rd *Reader) accepted(out *wire.IntentStatus, k *kept) error {
	proof, err := rd.proofOf(k, out.ID)
	if err != nil {
		return fmt.Errorf("proving %s at height %d: %w", out.ID, k.height, err)
	}
	out.State, out.Progress = wire.Accepted, rd.takenProgress(k)
	out.Accepted = &wire.Acceptance{Height: k.height, View: k.rec.Certificate.View, Time: k.header.Time,
		Batch: k.header.Batch.String(), Proof: proof}
	if s := k.rec.Settlement; s.Settled {
		out.State = wire.Settled
		out.Settled = &wire.Transactions{Transactions: append([]string{}, s.Transactions...), Slot: s.Slot, Time: s.At / 1000}
		out.Settled.Unverified = s.Unverified
	}
	return nil
}
