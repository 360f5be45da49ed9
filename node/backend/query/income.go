package query

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// A height pays two kinds of wallets that its intents do not name: the fee owner, and the settlers of the height
// before. Each gets one row per mint. The rows are events without an id, so no reader of payments takes them for one.

// incomeEvent returns the event of the wallet's rows of income, or "" if it has none that the filter could select. The
// fee owner is never paid for landing.
func (h *history) incomeEvent() string {
	event := wire.LandingEvent
	if h.key == h.rd.File.FeeOwner {
		event = wire.FeesEvent
	} else if h.rd.File.Params.SettlerBps == 0 {
		return ""
	}

	f := h.filter
	f.Mint, f.Since, f.Until = nil, 0, 0

	if !f.Matches(&wire.Happening{Event: event, Direction: wire.Inward}) {
		return ""
	}

	return event
}

// incomeFinders returns the finders of the heights that may have rows of income.
func (h *history) incomeFinders() (lists []finder) {
	store := h.rd.Records
	lastOf := store.LastEarningOf

	switch h.incomeEvent() {
	case "":
		return nil
	case wire.FeesEvent:
		lastOf = store.LastChangeOf

		// A height in which the fee owner has spent exactly its fees has no record of its balance.
		lists = append(lists, func(last uint64) (uint64, error) { return store.LastHeightOf(h.key, last) })
	}

	for mint, accounts := range h.balances.accounts {
		for _, a := range accounts {
			lists = append(lists, func(last uint64) (uint64, error) { return lastOf(mint, a.Entry, last) })
		}
	}

	return lists
}

// takeIncome adds the wallet's rows of income of a settled height. In moments, they stand above all of its intents.
func (h *history) takeIncome(ctx context.Context, e *ledger.Event, at moment) (full bool, err error) {
	event := h.incomeEvent()
	if event == "" || h.first == 0 || e.Height < h.first || at.below() <= network.MaxIntents || h.isOutOfTime(e.Height) {
		return false, nil
	}

	var own map[intent.Key]netting.Int128

	if event == wire.FeesEvent {
		if h.read >= maxHistoryIntents {
			h.out.Next = moment{event: e.Number + 1, whole: true}.String()
			return true, nil
		}

		if own, err = h.ownChanges(ctx, e.Height); own == nil {
			return false, err
		}
	}

	for k, m := range slices.Backward(h.rd.File.Mints) {
		index := uint32(network.MaxIntents + k)
		if index >= at.below() {
			continue
		}

		x, err := h.incomeRow(e, event, m.Mint, own[m.Mint])
		if err != nil {
			return false, err
		}

		if x == nil || !h.filter.Matches(x) {
			continue
		}

		if len(h.out.History) == h.limit {
			h.out.Next = moment{event: e.Number, index: index + 1}.String()
			return true, nil
		}

		h.out.History = append(h.out.History, *x)
	}

	return false, nil
}

// incomeRow returns the row of a settled event's height in one mint, or nil if the height has paid the wallet nothing.
// For the fee owner, own is the change of its balance by the rows of its intents. The rest of the change comes from
// fees, so a history need not read the intents of the whole network.
func (h *history) incomeRow(
	e *ledger.Event, event string, mint intent.Key, own netting.Int128,
) (*wire.Happening, error) {
	b, err := h.balances.at(mint, e.Height)
	if err != nil && !isGap(err) { // After a gap error, the height has no record of the entry, so b shows no change.
		return nil, err
	}

	x := &wire.Happening{
		Type: "event", State: wire.Settled, Event: event, Direction: wire.Inward, Height: e.Height,
		Number: new(e.Number), Mint: &mint, Slot: e.Slot, Transaction: e.Signature, Unverified: e.Unverified,
	}
	income := b.Earned

	if event == wire.FeesEvent {
		income = netting.FromUint64(b.Closing).SubUint64(b.Opening).Sub(b.Earned).Sub(own)

		if passed, _ := (netting.Int128{}).Sub(b.Earned).Uint64(); passed > 0 {
			x.Fee = &passed
		}
	}

	amount, ok := income.Uint64()
	if !ok {
		h.unreadable = append(h.unreadable, e.Height)
	}

	if !ok || amount == 0 {
		return nil, nil
	}

	x.Amount = &amount

	if b.has {
		x.Entry, x.Balance = &b.entry, &b.Closing
	}

	if header := h.balances.header(e.Height); header != nil {
		x.Time = header.Time
	}

	return x, nil
}

// ownChanges returns by how much the rows of the wallet's intents in a settled height change its balance of each mint.
// If it cannot read one of these intents, it notes the height as missing and returns nil.
func (h *history) ownChanges(ctx context.Context, height uint64) (map[intent.Key]netting.Int128, error) {
	sums := map[intent.Key]netting.Int128{}
	isWhole := true

	var failed error

	visit := func(_ uint32, id intent.ID) bool {
		h.read++

		if failed = h.work.spend(ctx, 1); failed != nil {
			return false
		}

		signed := h.intents.find(ctx, id)
		isWhole = signed != nil && (signed.Kind != intent.Buy || h.askOf(ctx, *signed.Ask) != nil)

		if isWhole {
			addChanges(sums, h.describe(ctx, wire.Happening{}, &signed.Intent))
		}

		return isWhole
	}

	_, err := h.rd.Records.SiftIntents(h.key, records.Sieve{}, height, ^uint32(0), visit)
	if err = errors.Join(err, failed); err != nil {
		return nil, fmt.Errorf("reading the intents of %s at height %d: %w", h.key, height, err)
	}

	if !isWhole {
		h.unreadable = append(h.unreadable, height)
		return nil, nil
	}

	return sums, nil
}

// addChanges adds what some rows of a history move to sums by mint.
func addChanges(sums map[intent.Key]netting.Int128, rows []wire.Happening) {
	for _, x := range rows {
		if x.Amount == nil {
			continue
		}

		change := netting.FromUint64(*x.Amount)
		if x.Direction == wire.Outward {
			change = netting.Int128{}.Sub(change)
		}

		if x.Fee != nil {
			change = change.SubUint64(*x.Fee)
		}

		sums[*x.Mint] = sums[*x.Mint].Add(change)
	}
}
