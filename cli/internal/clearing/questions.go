package clearing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/payout"
	"github.com/phantom-paradox/paradox/internal/invoicename"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// PayAgain takes a debt for a new one, which its earlier payments have not paid.
func (d *Debt) PayAgain() {
	d.passOverEarlier()
	d.settle()
}

// PayAgain calls [Debt.PayAgain] for the debts with some references or numbers.
func (r *Round) PayAgain(names []string) error {
	for _, name := range names {
		found := false

		for _, d := range slices.Concat(r.Debts, r.cancelled) {
			if name != "" && (strings.EqualFold(name, d.Invoice) || strings.EqualFold(name, d.Number)) {
				found = true

				d.PayAgain()
			}
		}

		if !found {
			return fmt.Errorf("no debt has the reference or the number %s", userfile.Quote(name))
		}
	}

	return nil
}

// A Question is whether earlier payments have paid a debt, or were for another one of the same name.
type Question struct {
	*Debt
	// MustAsk means that the list itself suggests another debt: the amounts differ, only a column that is not
	// read has the name, or the name is not an invoice's number.
	MustAsk bool
}

// Questions returns those that the planner of a round should answer.
func (r *Round) Questions() (list []Question) {
	for _, d := range r.Debts {
		if !d.Earlier || (d.State != PaidEarlier && d.State != PaidInPart) {
			continue
		}

		byReference := slices.ContainsFunc(d.earlier, func(p payout.Payment) bool {
			return slices.Contains(namesIn(p.Memo), d.invoice().text) || slices.Contains(namesIn(p.Memo), d.serial())
		})
		isEqual := sum(d.earlier) == d.Amount ||
			slices.ContainsFunc(d.earlier, func(p payout.Payment) bool { return p.Amount == d.Amount })

		mustAsk := !isEqual || !byReference || (r.isNamed && !invoicename.IsNumber(d.Invoice))
		if mustAsk || r.isNamed {
			list = append(list, Question{d, mustAsk})
		}
	}

	return list
}

// Describe returns what is paid of a debt and when, for people.
func (r *Round) Describe(d *Debt) string {
	var parts []string

	for _, p := range slices.Backward(d.Payments()) {
		parts = append(parts, r.Format(p.Amount, p.Mint)+" on "+dateOf(p))
	}

	text := d.Place()
	if d.Name() != "" {
		text += ", " + userfile.Quote(d.Name())
	}

	text += fmt.Sprintf(", %s: %s, with %s", r.Format(d.Amount, d.Mint), d.State, strings.Join(parts, " and "))
	if d.Rest > 0 {
		text += "; the rest is " + r.Format(d.Rest, d.Mint)
	}

	return text
}

// IsRemarkable reports whether a debt is paid otherwise than by one payment of its amount in this round.
func (d *Debt) IsRemarkable() bool {
	return d.State == PaidEarlier || d.State == PaidInPart || (d.own != nil && d.own.Amount > d.Amount)
}

// Cautions returns the notes on debts that the round's other messages do not cover.
func (r *Round) Cautions() (notes []string) {
	for _, d := range r.Debts {
		if d.conflict != "" && d.Rest == 0 {
			notes = append(notes, d.Place()+": "+d.conflict)
		}

		if d.lacksPart {
			notes = append(notes, d.Place()+" is the rest after a part that the node does not list as paid; "+
				"clearing status --out of the earlier round lists all that is open")
		}
	}

	for _, d := range r.absent {
		if d.doubt != "" {
			notes = append(notes, "not on the next list is "+d.doubt)
		}
	}

	return notes
}
