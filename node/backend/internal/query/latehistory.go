package query

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// lateIndex is the index in a moment that stands for a height's cut. The events after the cut follow it.
const lateIndex = network.MaxIntents + network.MaxMints

// takeLate adds the events between a height's cut and its settled event. The next height counts them, so they stand
// above this one's entries although the vault had them first.
func (h *history) takeLate(ctx context.Context, settled *ledger.Event, at moment) (full bool, err error) {
	header := h.balances.header(settled.Height)
	if header == nil {
		return false, nil
	}

	cut := header.Cut.Number
	h.untaken = cut
	if at.below() <= lateIndex {
		return false, nil
	}

	from := func(event uint64) moment {
		return moment{event: settled.Number, index: uint32(lateIndex + event - cut + 1)}
	}
	for last := min(settled.Number, cut+uint64(at.below()-lateIndex)) - 1; last > cut; {
		if h.late >= maxHistoryScan {
			h.out.Next = from(last).String()
			return true, nil
		}

		before := last - min(last-cut, historyStep)
		list, err := h.events(before, last)
		if err != nil {
			return false, fmt.Errorf("reading events after %d up to %d: %w", before, last, err)
		}

		for i := range slices.Backward(list) {
			if full, err := h.takeEvent(ctx, &list[i], from(list[i].Number)); full || err != nil {
				return full, err
			}
		}

		h.late += len(list)
		last = before
	}
	return false, nil
}

// events returns the events after one up to another, from the walk's step if that has them.
func (h *history) events(after, last uint64) ([]ledger.Event, error) {
	if base := h.step[0].Number - 1; after >= base {
		return h.step[after-base : last-base], nil
	}
	return h.rd.Vault.Events(after, last)
}
