package query

import (
	"cmp"
	"fmt"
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
		if !h.status.Stranded {
			return nil // every node has all events of the vault
		}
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

	unexecuted, err := h.unexecuted()
	if err != nil {
		return err
	}
	missing = append(missing, unexecuted...)
	slices.SortFunc(missing, func(a, b records.Gap) int { return cmp.Compare(a.First, b.First) })
	h.out.Incomplete = h.rd.incomplete(missing)
	return nil
}

// unexecuted returns the heights that a stranded node lacks. Without them, its clients would take a payment or a refund
// in one of those heights for one that was never made. The last is the newest among the vault's recent events.
func (h *history) unexecuted() (records.Gaps, error) {
	s := h.status
	if !s.Stranded {
		return nil, nil
	}

	after := max(s.Cut.Number, s.Events-min(s.Events, historyStep))
	recent, err := h.rd.Vault.Events(after, s.Events)
	if err != nil {
		return nil, fmt.Errorf("reading events after %d up to %d: %w", after, s.Events, err)
	}

	gap := records.Gap{First: s.Height + 1, Last: s.Height + 1}
	for i := range recent {
		if recent[i].Tag == ledger.EventSettled {
			gap.Last = max(gap.Last, recent[i].Height)
		}
	}
	return records.Gaps{gap}, nil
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
