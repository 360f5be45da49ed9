package query

import (
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// noteMissing adds the heights that the history may lack to the page. It reads the gaps anew, since
// the pruner may have deleted heights while the page was read.
func (h *history) noteMissing() error {
	switch h.filter.Kind {
	case "open", "deposit", "request", "withdraw", "close", "delegate":
		return nil // every node has all events of the vault
	}

	gaps, err := h.rd.Records.Gaps()
	if err != nil {
		return err
	}
	missing, err := h.rd.during(gaps, h.filter.Since, h.filter.Until)
	if err != nil {
		return err
	}
	missing = slices.DeleteFunc(missing, h.beforeEntries)

	for _, height := range slices.Compact(h.unreadable) {
		if missing.Holds(height) {
			missing = append(missing, records.Gap{First: height, Last: height})
		}
	}
	slices.SortFunc(missing, func(a, b records.Gap) int { return cmp.Compare(a.First, b.First) })
	h.out.Incomplete = h.rd.incomplete(missing)
	return nil
}

// beforeEntries reports whether the filter selects only movements of money, and a gap ends before
// the wallet had an entry in the vault. Items can be issued to a wallet without one.
func (h *history) beforeEntries(g records.Gap) bool {
	if f := &h.filter; f.Mint == nil && f.Kind != string(intent.Pay) && f.Kind != string(intent.Buy) {
		return false
	}
	last := h.balances.header(g.Last)
	if last == nil {
		return false
	}

	// An entry without a tenure was not opened by an event, so its age is unknown.
	if len(h.tenures) == 0 {
		return len(h.now) == 0
	}
	return !slices.ContainsFunc(h.tenures, func(t ledger.Tenure) bool { return t.Opened <= last.Cut.Number })
}
