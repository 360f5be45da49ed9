package query

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// Voids returns a page of the voids that this node has seen, newest first.
func (rd *Reader) Voids(_ context.Context, p wire.Page) (*wire.Voids, error) {
	from, err := startOf(p)
	if err != nil {
		return nil, err
	}

	out, index := &wire.Voids{Voids: []wire.Void{}}, 0
	err = rd.Records.LatestVoids(func(v records.Void) bool {
		if len(out.Voids) == p.Limit {
			out.Next = strconv.Itoa(index)
			return false
		}
		if index >= from {
			out.Voids = append(out.Voids, *view.Void(&v))
		}
		index++
		return true
	})
	return out, err
}

// VoidEvidence returns a void with its intents and its certified slices.
func (rd *Reader) VoidEvidence(_ context.Context, height uint64, generation uint32) (*wire.VoidEvidence, error) {
	v, err := rd.void(height, generation)
	if err != nil {
		return nil, err
	}
	out := &wire.VoidEvidence{Void: *view.Void(v), IDs: []intent.ID{}, Slices: []wire.CertifiedSlice{}}

	for number := range v.Slices {
		c, err := rd.Records.Slice(ledger.Instance{Height: height, Generation: generation, Slice: number + 1})
		if err != nil {
			return nil, err
		}
		if c != nil {
			out.Slices = append(out.Slices, wire.CertifiedSlice{SliceBody: c.Body, Certificate: view.Certificate(c)})
		}
	}

	err = rd.Records.VoidIntents(height, generation, func(x records.VoidIntent) bool {
		out.IDs = append(out.IDs, x.ID)
		return true
	})
	return out, err
}

func (rd *Reader) void(height uint64, generation uint32) (*records.Void, error) {
	v, err := rd.Records.Void(height, generation)
	if err == nil && v == nil {
		err = wire.ErrNotFound
	}
	return v, err
}

// A voidBatch has the intents of a void, and the asks of its buys even if they have settled.
type voidBatch struct {
	intents []ledger.BatchIntent
	void    map[intent.ID]bool
}

func (rd *Reader) voidBatch(height uint64, generation uint32) (*voidBatch, error) {
	out, encoded := &voidBatch{void: map[intent.ID]bool{}}, []records.VoidIntent{}
	err := rd.Records.VoidIntents(height, generation, func(x records.VoidIntent) bool {
		out.void[x.ID] = true
		encoded = append(encoded, x)
		return true
	})
	if err != nil {
		return nil, err
	}

	for i := range encoded {
		signed, ask, err := decodeVoid(&encoded[i])
		if err != nil {
			return nil, err
		}
		out.intents = append(out.intents, ledger.BatchIntent{ID: encoded[i].ID, Signed: signed})
		if ask != nil && !out.void[*signed.Ask] {
			out.intents = append(out.intents, ledger.BatchIntent{ID: *signed.Ask, Signed: ask})
		}
	}
	return out, nil
}

func (rd *Reader) voidMovements(b *voidBatch, wallet intent.Key) []wire.StatementIntent {
	list := newTouched(b.intents, wallet, rd.File.FeeOwner).intents
	list = slices.DeleteFunc(list, func(x wire.StatementIntent) bool { return !b.void[x.ID] })
	rd.addSymbols(list)
	return list
}

// decodeVoid returns a void intent and, for a buy, its ask.
func decodeVoid(x *records.VoidIntent) (signed, ask *intent.Signed, err error) {
	signed, err = intent.Decode(x.Wire)
	if err == nil && x.Ask != nil {
		ask, err = intent.Decode(x.Ask)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("decoding the void intent %s: %w", x.ID, err)
	}
	return signed, ask, nil
}

// A VoidEvent is the data of the event `voided`.
type VoidEvent struct {
	wire.Window
	rd    *Reader
	batch *voidBatch
}

// NewVoidEvent returns the event for a stored void.
func NewVoidEvent(rd *Reader, v *records.Void) (VoidEvent, error) {
	w := wire.Window{Height: v.Height, Generation: v.Generation, Slices: v.Slices, Intents: v.Intents}
	c, err := rd.Records.Slice(ledger.Instance{Height: v.Height, Generation: v.Generation, Slice: v.Slices})
	if err != nil {
		return VoidEvent{}, err
	}
	if c != nil {
		last, err := ledger.ParseSlice(c.Body)
		if err != nil {
			return VoidEvent{}, err
		}
		w.Due, w.Closed = last.Time, last.Last
	}

	b, err := rd.voidBatch(v.Height, v.Generation)
	return VoidEvent{w, rd, b}, err
}

// Summary returns the window, with the number of its void intents.
func (e VoidEvent) Summary() wire.Window { return e.Window }

// Movements returns the void intents that concern a wallet.
func (e VoidEvent) Movements(wallet intent.Key, _ int) []wire.StatementIntent {
	return e.rd.voidMovements(e.batch, wallet)
}

// withVoid adds an intent's latest void confirmation to its status. status and err are the answer
// without it. A voided intent can be missing from the pool, since a slice brings its own bundles.
func (rd *Reader) withVoid(id intent.ID, status *wire.IntentStatus, err error) (*wire.IntentStatus, error) {
	x, readErr := rd.Records.VoidIntent(id)
	if readErr != nil {
		return nil, readErr
	}
	if x == nil {
		return status, err
	}

	if errors.Is(err, wire.ErrNotFound) {
		status, err = rd.unpooledVoid(x, err)
	}
	if err != nil {
		return nil, err
	}
	if status.Voided, err = rd.provenVoid(x); err != nil {
		return nil, err
	}

	// The void is stored a moment before the engine's status drops the union.
	if c := status.Confirmed; c != nil {
		if s, err := ledger.ParseSlice(c.SliceBody); err == nil && s.Instance == x.Instance {
			status.Confirmed = nil
		}
	}
	if status.State == wire.Pending && status.Confirmed == nil {
		status.Pending = whyVoid(status.Voided, status.Pending)
	}
	return status, nil
}

// unpooledVoid returns the status of a void intent that is neither pooled nor recorded. It returns
// unknown if the intent may have settled in a height that this node lacks.
func (rd *Reader) unpooledVoid(x *records.VoidIntent, unknown error) (*wire.IntentStatus, error) {
	signed, _, err := decodeVoid(x)
	if err != nil {
		return nil, err
	}
	state, known, err := rd.unrecordedState(x, signed)
	if err != nil {
		return nil, err
	}
	if !known {
		return nil, unknown
	}

	status, err := rd.pooled(mempool.Entry{ID: x.ID, Signed: signed})
	if err == nil && state == wire.Dropped {
		status.State, status.Pending = wire.Dropped, nil
		status.Dropped, status.Progress = &wire.Why{Code: intent.Expired}, &wire.Progress{Step: wire.StepDropped}
	}
	return status, err
}

// unrecordedState returns the state of a void intent that was in no pool of this node and has no outcome.
func (rd *Reader) unrecordedState(x *records.VoidIntent, i *intent.Signed) (state wire.State, known bool, err error) {
	settled := rd.Engine.Status().State // before the outcome, which is written with the state
	first, err := rd.Records.FirstComplete()
	if err != nil || settled == nil || first > x.Instance.Height { // a later generation of that height may have it
		return "", false, err
	}
	if _, recorded, err := rd.Records.Outcome(x.ID); err != nil || recorded {
		return wire.Pending, err == nil, err // it has ended meanwhile, which the next request shows
	}

	if settled.Time() >= i.Expires {
		return wire.Dropped, true, nil
	}
	return wire.Pending, true, nil
}

// provenVoid returns the void of an intent with the confirmation that it had.
func (rd *Reader) provenVoid(x *records.VoidIntent) (*wire.Void, error) {
	v, err := rd.void(x.Instance.Height, x.Instance.Generation)
	if err != nil {
		return nil, err
	}
	out := view.Void(v)

	c, err := rd.Records.Slice(x.Instance)
	if err == nil && c != nil { // an earlier release deletes the slices
		out.Confirmation, err = rd.confirmation(&ledger.Confirmation{ID: x.ID, Proof: x.Proof, Certificate: *c})
	}
	return out, err
}

// whyVoid returns the reason why an intent with a void confirmation waits. Its code stays `undone`
// until the intent expires, because released clients recognise a void by that code.
func whyVoid(v *wire.Void, now *wire.Why) *wire.Why {
	why := &wire.Why{
		Code:   intent.Undone,
		Detail: fmt.Sprintf("its confirmation in height %d is void, because %s; it waits again", v.Height, v.Cause.Explain()),
	}
	if now == nil || now.Code == intent.Undone {
		return why
	}

	why.Detail += fmt.Sprintf(" (%s: %s)", now.Code, now.Detail)
	why.BlockedBy = now.BlockedBy
	if now.Code == intent.Expired {
		why.Code = intent.Expired
	}
	return why
}
