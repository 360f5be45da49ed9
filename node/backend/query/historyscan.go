package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strconv"

	"github.com/phantom-paradox/paradox/ledger"
)

// A page of a history is what take makes of the vault's events, the newest first. The indexes only choose the events
// that it sees. They may name too many, and where they end it sees all.

// collect fills the page.
func (h *history) collect(ctx context.Context) error {
	h.work = meter{slots: h.rd.costly}
	h.dating.work = &h.work

	defer h.work.release()

	last := h.from.event

	for last > h.index.Covered() {
		after := max(last-min(last, historyStep), h.index.Covered())
		if done, err := h.walk(ctx, after, last); done || err != nil {
			return err
		}

		last = after
	}

	return h.follow(ctx, last)
}

// walk takes the events with after < number <= last, and reports whether the page has ended.
func (h *history) walk(ctx context.Context, after, last uint64) (done bool, _ error) {
	if h.scanned >= maxHistoryScan {
		h.out.Next = strconv.FormatUint(last+1, 10)

		return true, nil
	}

	h.scanned += int(last - after)

	list, err := h.rd.Vault.Events(after, last)
	if err != nil {
		return false, fmt.Errorf("reading events after %d up to %d: %w", after, last, err)
	}

	for i := range slices.Backward(list) {
		e := &list[i]
		if err := h.work.spend(ctx, 1); e.Number <= h.tooOld || err != nil {
			return true, err
		}

		at := moment{event: e.Number, whole: true}
		if e.Number == h.from.event {
			at = h.from
		}

		if full, err := h.take(ctx, e, at); full || err != nil {
			return true, err
		}
	}

	return false, nil
}

// follow takes the events up to last that the indexes name.
func (h *history) follow(ctx context.Context, last uint64) error {
	for find := h.eventFinder(); last > h.tooOld; {
		number, err := find(last)
		if err != nil {
			return fmt.Errorf("looking up the events of %s: %w", h.key, err)
		}

		if number == 0 {
			return nil
		}

		if isTooOld, err := h.isTooOld(number); isTooOld || err != nil {
			return err
		}

		last = number - 1
		if done, err := h.walk(ctx, last, number); done || err != nil {
			return err
		}
	}

	return nil
}

// isTooOld reports whether a height that is older than the filter allows has counted an event. A walk learns that from
// the heights that it passes, so those above the page's beginning do not count.
func (h *history) isTooOld(event uint64) (bool, error) {
	if h.filter.Since == 0 {
		return false, nil
	}

	height, err := h.countingHeight(event)
	if err != nil {
		return false, err
	}

	header, err := h.headerFrom(height)
	if header == nil || header.Time >= h.filter.Since || header.Cut.Number < event {
		return false, err
	}

	newest, err := h.index.HeightAt(h.from.event)

	return header.Height <= newest, err
}

// countingHeight returns the first settled height that may have counted an event, or else the one after the newest.
func (h *history) countingHeight(event uint64) (uint64, error) {
	before, failed := h.index.HeightAt(event)
	counts := func(height uint64) bool {
		if height > h.status.Height || failed != nil {
			return true
		}

		header, err := h.headerFrom(height)
		failed = cmp.Or(failed, err)

		return header != nil && header.Cut.Number >= event
	}

	// It is usually the first or second one that settled after the event, so the steps begin small.
	before = min(before, h.status.Height)
	step := uint64(1)

	for ; !counts(before + step); step *= 2 {
		before += step
	}

	skipped := sort.Search(int(step-1), func(k int) bool { return counts(before + 1 + uint64(k)) })

	return before + 1 + uint64(skipped), failed
}

// headerFrom returns the header of a height or, if this node lacks that, the next one that it has. It may be nil.
func (h *history) headerFrom(height uint64) (*ledger.Header, error) {
	if header := h.balances.header(height); header != nil {
		return header, nil
	}

	return h.rd.Records.HeaderFrom(height)
}
