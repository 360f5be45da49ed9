package query

import (
	"cmp"
	"sort"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// A filter is applied to the entries that [history.describe] makes of an intent. This file only spares a page the
// heights and the intents of which no entry can match, so it must never rule out one that can.

// siftedPerEvent is the number of intents that cost about as much to pass over as one event costs to read.
const siftedPerEvent = 64

// sieveOf returns a sieve that selects at least the intents which have an entry that matches a filter.
func sieveOf(f wire.HistoryFilter) records.Sieve {
	skips := func(kind intent.Kind, isSigner bool) bool {
		hasMint := kind == intent.Pay || kind == intent.Buy

		return (f.Kind != "" && f.Kind != string(kind)) || (f.Mint != nil && !hasMint) ||
			(f.Direction != "" && !mayGo(f.Direction, kind, isSigner))
	}

	return records.Sieve{Skips: skips, With: f.With, Mint: f.Mint, Memo: f.Memo}
}

// mayGo reports whether an entry of an intent can have a direction, for the wallet that signed it or that it names.
func mayGo(direction string, kind intent.Kind, isSigner bool) bool {
	switch {
	case kind == intent.Buy: // Fungible goods go against their money.
		return direction != wire.Neither
	case kind == intent.Pay && isSigner:
		return direction == wire.Outward
	case (kind == intent.Pay || kind == intent.Issue) && !isSigner:
		return direction == wire.Inward
	}

	return direction == wire.Neither
}

// intentFinder finds the heights that may have intents of the wallet which the filter selects.
func (h *history) intentFinder() finder {
	var lists []finder

	for _, group := range h.rd.Records.HeightsFor(h.key, sieveOf(h.filter)) {
		lists = append(lists, merged(group))
	}

	// The wallet's own list comes last, so that the result is one of its heights.
	return common(append(lists, func(last uint64) (uint64, error) { return h.rd.Records.LastHeightOf(h.key, last) }))
}

// common returns a finder that misses no number which is on all of some lists. Each answer passes a number of every
// list, so it gives no more answers than the shortest list has numbers.
func common(lists []finder) finder {
	return func(last uint64) (_ uint64, err error) {
		for _, find := range lists {
			if last, err = find(last); last == 0 || err != nil {
				return 0, err
			}
		}

		return last, nil
	}
}

// beforeUntil keeps a finder of heights from those that are too new for the filter. The times of heights never fall.
func (h *history) beforeUntil(heights finder) finder {
	if h.filter.Until == 0 {
		return heights
	}

	var failed error

	newest := sort.Search(int(h.status.Height), func(below int) bool {
		header, err := h.headerFrom(uint64(below) + 1) // The entries of a height without a header match no such filter.
		failed = cmp.Or(failed, err)

		return header == nil || header.Time >= h.filter.Until
	})

	return common([]finder{func(last uint64) (uint64, error) { return min(last, uint64(newest)), failed }, heights})
}

// isOutOfTime reports whether the filter's times rule out all intents of a settled height.
func (h *history) isOutOfTime(height uint64) bool {
	header := h.balances.header(height)
	times := wire.HistoryFilter{Since: h.filter.Since, Until: h.filter.Until}

	return header != nil && !times.Matches(&wire.Happening{Time: header.Time})
}
