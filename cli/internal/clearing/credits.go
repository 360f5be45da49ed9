package clearing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/internal/openitems"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// applyCredits sets the credit notes among some rows against the invoices of their pairs, and makes what
// is left the round's debts. A note goes first to an invoice of its own name, and then in the order of the list.
func (r *Round) applyCredits(rows []*Debt) error {
	var notes []*Debt

	invoices := map[pair][]*Debt{}
	named := map[mirrorKey][]*Debt{}

	for _, d := range rows {
		if d.credit {
			notes = append(notes, d)
			invoices[d.pair()] = nil
		}
	}

	for _, d := range rows {
		if list, hasNotes := invoices[d.pair()]; hasNotes && !d.credit {
			invoices[d.pair()] = append(list, d)
			key := mirrorKey{pair: d.pair(), name: d.Name()}
			named[key] = append(named[key], d)
		}
	}

	for _, note := range notes {
		r.keepDoubt(note)

		if note.Name() != "" {
			r.setAgainst(note, named[mirrorKey{pair: note.pair(), name: note.Name()}])
		}
	}

	for _, note := range notes {
		invoices[note.pair()] = r.setAgainst(note, invoices[note.pair()])
		if note.Amount > 0 {
			r.unused = append(r.unused, note)
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s is a credit note of which %s is unused, and is carried forward",
				note.Place(), r.Format(note.Amount, note.Mint)))
		}
	}

	if len(notes) > 0 && len(notes) == len(rows) {
		return usererr.Input.Errorf("it has only credit notes; %s", openitems.NegativeDebtsHint)
	}

	r.takeDebts(slices.DeleteFunc(rows, func(d *Debt) bool { return d.credit }))

	return nil
}

// setAgainst takes a credit note off invoices, and returns those from the first that may have something left.
func (r *Round) setAgainst(note *Debt, invoices []*Debt) []*Debt {
	for ; len(invoices) > 0 && note.Amount > 0; invoices = invoices[1:] {
		d := invoices[0]

		share := min(note.Amount, d.Amount)
		if share == 0 {
			continue
		}

		note.Amount -= share
		d.Amount -= share
		d.Credited += share
		d.creditNotes = append(d.creditNotes, cmp.Or(note.Name(), note.Place()))
		d.guess = cmp.Or(d.guess, note.guess)
		note.source.Notef("line %d is a credit note, and takes %s off %s", note.Line, r.Format(share, d.Mint), d.Place())

		if d.Amount > 0 {
			break
		}
	}

	return invoices
}

// carriedCredits returns the unused credit notes as rows of the next round's list.
func (r *Round) carriedCredits(name Names) (rows [][]string) {
	for _, note := range r.unused {
		if amount, symbol := r.cells(note.Amount, note.Mint); note.doubt == "" {
			rows = append(rows, []string{
				note.Debtor.String(), note.Creditor.String(), "-" + amount, symbol, spreadsheet.Cell(note.Invoice),
				spreadsheet.Cell(name(note.Debtor)), spreadsheet.Cell(name(note.Creditor)), spreadsheet.Cell(note.Number), "",
			})
		}
	}

	return rows
}

// takeDebts makes the invoices of which something is left the round's debts.
func (r *Round) takeDebts(invoices []*Debt) {
	for _, d := range invoices {
		d.Pays = d.Amount
		d.Rest = d.Amount

		if d.Amount > 0 {
			r.Debts = append(r.Debts, d)
			continue
		}

		d.State = "credited"
		d.source.Skip(d.Line, "credit notes cover it")
		r.cancelled = append(r.cancelled, d)
		r.keepDoubt(d)
	}
}

// lostCredits returns a problem for each invoice whose earlier payments leave less than its share of credit
// notes. A note cannot move to another invoice, because the list alone decides amounts and references.
func (r *Round) lostCredits() (problems []string) {
	for _, d := range slices.Concat(r.Debts, r.cancelled) {
		if d.Credited > 0 && sum(d.earlier) > d.Amount {
			problems = append(problems, fmt.Sprintf("%s is paid already, so a credit note would be lost on it; "+
				"list only what is still open, or pass --pay-again %q if it is a new debt", d.Place(), d.Name()))
		}
	}

	return problems
}
