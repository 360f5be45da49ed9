package query

import (
	"context"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// addVoided marks the void confirmations among the unsettled entries, and adds the other void intents
// that concern the wallet: the pending ones to Unsettled, and the dropped ones to Voided.
func (h *history) addVoided(ctx context.Context) error {
	if h.rd.File.Params.Slice == 0 {
		return nil
	}
	ids, err := h.rd.Records.VoidIDs(h.key, maxPendingShown)
	if err != nil {
		return err
	}

	for _, id := range ids {
		x, err := h.rd.Records.VoidIntent(id)
		if err != nil {
			return err
		}
		if x == nil {
			continue // it has just been pruned
		}
		v, err := h.rd.void(x.Instance.Height, x.Instance.Generation)
		if err != nil {
			return err
		}

		if void := view.Void(v); !markVoided(h.out.Unsettled, id, void) {
			if err := h.addVoidIntent(ctx, x, void); err != nil {
				return err
			}
		}
	}
	return nil
}

// markVoided adds a void to the entries of an intent, and reports whether there are any.
func markVoided(list []wire.Happening, id intent.ID, v *wire.Void) (found bool) {
	for i := range list {
		x := &list[i]
		if *x.ID != id {
			continue
		}

		found, x.Voided = true, v
		if x.State == wire.Pending && !x.Confirmed {
			x.Waits = whyVoid(v, x.Waits)
		}
	}
	return found
}

// addVoidIntent adds a void intent that the unsettled entries lack, unless it has settled.
func (h *history) addVoidIntent(ctx context.Context, x *records.VoidIntent, v *wire.Void) error {
	signed, _, err := decodeVoid(x)
	if err != nil {
		return err
	}

	state, known := wire.Pending, true
	if !h.rd.Pool.Known(x.ID) {
		var o records.IntentOutcome
		if o, known, err = h.rd.Records.Outcome(x.ID); known || err != nil {
			state = o.State
		} else {
			state, known, err = h.rd.unrecordedState(x, signed)
		}
	}
	if err != nil || !known || state == outcome.Settled {
		return err
	}

	entry := wire.Happening{Type: "intent", State: state, ID: &x.ID, Time: v.Time, Voided: v}
	list := &h.out.Voided
	if state == wire.Pending {
		entry.Waits, list = whyVoid(v, nil), &h.out.Unsettled
	}
	for _, entry := range h.describe(ctx, entry, &signed.Intent) {
		if h.filter.Matches(&entry) && len(*list) < maxPendingShown {
			*list = append(*list, entry)
		}
	}
	return nil
}
