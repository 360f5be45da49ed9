package query

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/wire"
)

// Intent returns the status of an intent, with its confirmation until it is settled, and with the
// latest one that has become void.
func (rd *Reader) Intent(ctx context.Context, id intent.ID) (*wire.IntentStatus, error) {
	return rd.status(ctx, id, rd.recorded())
}

// status is [Reader.Intent] for a request that may have read the intent's bundle already.
func (rd *Reader) status(ctx context.Context, id intent.ID, recorded *recordedIntents) (*wire.IntentStatus, error) {
	status, err := rd.confirmed(ctx, id, recorded)
	if rd.File.Params.Slice == 0 {
		return status, err
	}
	return rd.withVoid(id, status, err) // last, because a void is stored before its union is dropped
}

// confirmed returns the status of an intent with its current confirmation.
func (rd *Reader) confirmed(ctx context.Context, id intent.ID, recorded *recordedIntents) (*wire.IntentStatus, error) {
	// A confirmed intent can be missing from the pool. It is recorded before it leaves the union, so
	// the union is read first. It is read again because the intent may be confirmed meanwhile.
	u := rd.unionWith(id)
	out, err := rd.known(ctx, id, recorded)
	if u == nil {
		u = rd.unionWith(id)
	}
	if u == nil || err == nil && out.State != wire.Pending && out.State != wire.Accepted {
		return out, err
	}

	if err != nil {
		at := slices.IndexFunc(u.Intents(), func(b ledger.BatchIntent) bool { return b.ID == id })
		entry := mempool.Entry{ID: id, Signed: u.Intents()[at].Signed, ReservedBy: u.Newest().Height}
		if out, err = rd.pooled(entry); err != nil {
			return nil, err
		}
	}
	if out.Confirmed, err = rd.confirmation(u.Confirmation(id)); err != nil {
		return nil, err
	}

	if out.State == wire.Pending {
		out.Pending = nil
		out.Progress = &wire.Progress{Step: wire.StepProposed, Next: wire.NextDecision, Height: u.Newest().Height}
	}
	return out, nil
}

// unionWith returns the current union if it has an intent, and otherwise nil.
func (rd *Reader) unionWith(id intent.ID) *ledger.Union {
	if u := rd.Engine.Status().Union; u != nil && u.Has(id) {
		return u
	}
	return nil
}

// Confirmation returns the proof that the current union has an intent, or nil.
func (rd *Reader) Confirmation(id intent.ID) (*wire.Confirmation, error) {
	if u := rd.unionWith(id); u != nil {
		return rd.confirmation(u.Confirmation(id))
	}
	return nil, nil
}

// confirmation returns the wire form of a confirmation, with its epochs.
func (rd *Reader) confirmation(c *ledger.Confirmation) (*wire.Confirmation, error) {
	id := c.ID
	s, err := ledger.ParseSlice(c.Certificate.Body)
	if err != nil {
		return nil, fmt.Errorf("reading the slice of %s: %w", id, err)
	}
	epochs, err := rd.Epochs(s.Epoch, s.Height-1)
	if err != nil {
		return nil, fmt.Errorf("proving the confirmation of %s: %w", id, err)
	}

	out := &wire.Confirmation{ID: id, Height: s.Height, Slice: s.Slice, Time: s.Time, Index: c.Proof.Index,
		Size: c.Proof.Size, Path: make([]wire.Digest, len(c.Proof.Path)), SliceBody: c.Certificate.Body,
		Certificate: view.Certificate(&c.Certificate), Epochs: epochs}
	for i, p := range c.Proof.Path {
		out.Path[i] = wire.Digest(p)
	}
	return out, nil
}

// Unconfirmed reports whether an intent is neither confirmed nor accepted nor ended.
func (rd *Reader) Unconfirmed(id intent.ID) bool {
	if rd.unionWith(id) != nil {
		return false
	}
	if e, ok := rd.Pool.Get(id); ok {
		return !e.Accepted()
	}
	_, ended, err := rd.Records.Outcome(id)
	return !ended && err == nil
}

// spendableAt returns what the owner of an account can spend after all that is confirmed.
func spendableAt(s *consensus.Status, e ledger.Entry) uint64 {
	if s.Union == nil {
		return e.Spendable()
	}
	return s.Union.Spendable(e)
}

// A WindowEvent is the data of the events `confirmed` and `voided`. It has everything that the
// window has confirmed, so a listener that has missed one loses nothing.
type WindowEvent struct {
	wire.Window
	rd    *Reader
	union *ledger.Union
}

// NewWindowEvent returns the event for a union.
func NewWindowEvent(rd *Reader, u *ledger.Union) WindowEvent {
	return WindowEvent{*view.Window(u), rd, u}
}

// Summary returns the window.
func (e WindowEvent) Summary() wire.Window { return e.Window }

// Movements returns the intents that concern a wallet, of those after the window's first skip.
func (e WindowEvent) Movements(wallet intent.Key, skip int) []wire.StatementIntent {
	all := e.union.Intents()
	t := newTouched(all[min(skip, len(all)):], wallet, e.rd.File.FeeOwner)
	e.rd.addSymbols(t.intents)
	return t.intents
}
