package payout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/sheets/paid"
)

// notePaid lists the rows that earlier payments have paid, with their dates, and the rows' notes. taken has the
// pending rows that a height has taken.
func (p *Payout) notePaid(taken map[*Row]bool) {
	reading := p.Sheet.Reading

	for _, r := range p.Sheet.Rows {
		if r.Note != "" && (r.assumption == "" || !r.isOpen()) { // The doubts have the others.
			reading.Notef("line %d %s", r.Line, r.Note)
		}

		if r.Network != "" {
			r.PaidBefore = r.other.Date()
			reading.Skip(r.Line, fmt.Sprintf("paid on %s in %s", r.PaidBefore, r.Network))

			continue
		}

		if r.State == Paid || taken[r] {
			r.PaidBefore = p.past.Payment(*r.ID).Date()
		}

		if r.State == Paid {
			reading.Skip(r.Line, "paid on "+r.PaidBefore)
		}
	}

	if at := slices.IndexFunc(p.Sheet.Rows, (*Row).mayRecur); at >= 0 {
		reading.Notef("each reference is paid only once; to pay a new month, give its rows new references, "+
			"such as %q with the month added", p.Sheet.Rows[at].Reference)
	}
}

// mayRecur reports whether a row was paid before under a reference that its user has chosen.
func (r *Row) mayRecur() bool {
	return r.PaidBefore != "" && r.Note == "" && !paid.IsOfRound(r.Reference)
}

// Summary counts the rows by their states, as in "3 paid (1 paid now, 2 paid before on 2026-01-31), 1 invalid".
func (s *Sheet) Summary() string {
	var counts []string

	if rows := s.In(Paid); len(rows) > 0 {
		counts = append(counts, countPaid(rows))
	}

	for _, state := range []State{Pending, Unpaid, Failed, Invalid} {
		if n := len(s.In(state)); n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, state))
		}
	}

	return cmp.Or(strings.Join(counts, ", "), "0 paid")
}

func countPaid(rows []*Row) string {
	var dates []string

	for _, r := range rows {
		if r.PaidBefore != "" {
			dates = append(dates, r.PaidBefore)
		}
	}

	if len(dates) == 0 {
		return fmt.Sprintf("%d paid", len(rows))
	}

	first := slices.Min(dates)

	when := "on " + first
	if last := slices.Max(dates); last != first {
		when = "from " + first + " to " + last
	}

	return fmt.Sprintf("%d paid (%d paid now, %d paid before %s)", len(rows), len(rows)-len(dates), len(dates), when)
}
