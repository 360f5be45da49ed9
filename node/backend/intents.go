package backend

import (
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// Intent returns the status of an intent. It reads the pool before the records, because an intent is recorded before it leaves the pool.
func (be *Backend) Intent(ctx context.Context, id intent.ID) (*api.IntentStatus, error) {
	if e, ok := be.Pool.Get(id); ok {
		return be.pooled(e)
	}
	s, ok, err := be.Records.Outcome(id)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, be.notKept()
	}
	out := &api.IntentStatus{ID: id, State: s.State, Received: s.Received / 1000}
	signed, err := be.recorded(ctx, &s)
	if err != nil && !errors.Is(err, storage.ErrNotFound) {
		return nil, fmt.Errorf("the bytes of %s: %w", id, err)
	}

	if signed != nil {
		if out.Intent, err = signed.JSON(be.net); err != nil {
			return nil, fmt.Errorf("the bytes of %s: %w", id, err)
		}
	}
	if s.State == outcome.Dropped {
		out.Dropped, out.Progress = &api.Why{Code: s.Code}, &api.Progress{Step: api.StepDropped}
		return out, nil
	}
	k, err := be.round(s.Height)
	if err != nil {
		return nil, fmt.Errorf("height %d, which took %s: %w", s.Height, id, err)
	}
	return out, be.accepted(out, k)
}

// pooled returns the status of an intent in the pool, which is pending or taken by a provisional outcome.
func (be *Backend) pooled(e mempool.Entry) (*api.IntentStatus, error) {
	text, err := e.Signed.JSON(be.net)
	if err != nil {
		return nil, fmt.Errorf("pooled intent %s: %w", e.ID, err)
	}
	out := &api.IntentStatus{ID: e.ID, State: api.Pending, Intent: text, Received: e.Received / 1000, Pending: be.whyPending(&e)}

	if e.ReservedBy == 0 {
		out.Progress = be.pooledProgress(e, out.Pending)
		return out, nil
	}
	k, err := be.round(e.ReservedBy)
	if errors.Is(err, api.ErrNotFound) {
		out.Progress = be.pooledProgress(e, out.Pending) // the height has just been undone
		return out, nil
	}
	if err != nil {
		return nil, err
	}
	out.Pending = nil
	return out, be.accepted(out, k)
}

// accepted fills in the height that accepted an intent.
func (be *Backend) accepted(out *api.IntentStatus, k *kept) error {
	proof, err := be.proofOf(k, out.ID)
	if err != nil {
		return fmt.Errorf("proving %s at height %d: %w", out.ID, k.height, err)
	}
	out.State, out.Progress = api.Accepted, be.takenProgress(k)
	out.Accepted = &api.Acceptance{Height: k.height, View: k.rec.Certificate.View, Time: k.header.Time, Batch: k.header.Batch.String(), Proof: proof}
	if s := k.rec.Settlement; s.Settled {
		out.State = api.Settled
		out.Settled = &api.Transactions{Transactions: append([]string{}, s.Transactions...), Slot: s.Slot, Time: s.At / 1000}
	}
	return nil
}

// recorded returns an intent that has left the pool, from its record or from a bundle that carried it.
func (be *Backend) recorded(ctx context.Context, s *records.IntentOutcome) (*intent.Signed, error) {
	if s.Wire != nil {
		return intent.Decode(s.Wire)
	}
	block, err := be.Blocks.Get(ctx, ledger.CID(s.Bundle))
	if err != nil {
		return nil, err
	}
	parts, err := intent.SplitList(block)
	if err != nil {
		return nil, err
	}
	if int(s.Place) >= len(parts) {
		return nil, fmt.Errorf("its bundle has no place %d", s.Place)
	}
	return intent.Decode(parts[s.Place])
}
