package query

import (
	"math"
	"slices"

	"github.com/phantom-paradox/paradox/ledger"
)

// A finder returns the highest number of a list that is at most last, or 0. Its callers ask in descending order.
type finder = func(last uint64) (uint64, error)

// merged returns the finder of several lists together. It asks a list again only when its answer has been passed.
func merged(lists []finder) finder {
	found := slices.Repeat([]uint64{math.MaxUint64}, len(lists))

	return func(last uint64) (uint64, error) {
		for i, find := range lists {
			if found[i] <= last {
				continue
			}

			number, err := find(last)
			if err != nil {
				return 0, err
			}

			found[i] = number
		}

		return slices.Max(found), nil
	}
}

// eventFinder finds the indexed events that may add a row: the wallet's own, and those that settled its heights.
func (h *history) eventFinder() finder {
	lists := []finder{
		h.settling(h.beforeUntil(h.heightFinder())),
		func(last uint64) (uint64, error) { return h.index.LastOfOwner(h.key, last) },
	}

	entries := map[ledger.Tenure]bool{}
	for _, t := range h.tenures {
		entries[ledger.Tenure{Mint: t.Mint, Entry: t.Entry}] = true
	}

	for _, e := range h.now {
		entries[ledger.Tenure{Mint: e.Mint, Entry: e.Number}] = true
	}

	for e := range entries {
		lists = append(lists, func(last uint64) (uint64, error) { return h.index.LastOfEntry(e.Mint, e.Entry, last) })
	}

	return merged(lists)
}

// heightFinder finds the heights that may have intents of the wallet, or may have paid it fees or rewards.
func (h *history) heightFinder() finder {
	return merged(append(h.incomeFinders(), h.intentFinder()))
}

// settling turns a finder of heights into one of the events that settled them.
func (h *history) settling(heights finder) finder {
	return func(last uint64) (uint64, error) {
		newest, err := h.index.HeightAt(last)
		if newest == 0 || err != nil {
			return 0, err
		}

		height, err := heights(newest)
		if height < h.gaps.Next(1) || err != nil { // A pruned height has no rows, and a thinned one is not indexed.
			return 0, err
		}

		return h.index.Settling(height)
	}
}
