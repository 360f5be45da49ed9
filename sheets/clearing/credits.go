package clearing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// applyCredits sets the credit notes among some rows against the invoices of their pairs, and makes what
// is left the round's debts. A note goes first to an invoice of its own name, and then in the order of the list.
func (r *Round) applyCredits(rows []*Debt) error {
	var notes []*Debt

	invoices := map[pair][]*Debt{}
	named := map[mirrorKey][]*Debt{}
	amounts := map[pair]map[string]uint64{}

	for _, d := range rows {
		if !d.credit {
			continue
		}

		if amounts[d.pair()] == nil {
			amounts[d.pair()] = map[string]uint64{}
		}

		notes = append(notes, d)
		amounts[d.pair()][invoicename.Key(d.Name())] += d.Amount
	}

	for _, d := range rows {
		d.pairNotes = amounts[d.pair()]
		if len(d.pairNotes) > 0 && !d.credit {
			invoices[d.pair()] = append(invoices[d.pair()], d)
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
	r.addUp()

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

// MoveCredits takes credit notes off the invoices that earlier payments have left no room on, and sets them against
// the pair's others. The references stay as the list has decided them.
func (r *Round) MoveCredits() {
	invoices := map[pair][]*Debt{}
	for _, d := range r.Debts {
		invoices[d.pair()] = append(invoices[d.pair()], d)
	}

	for _, d := range r.Rows() {
		before := paid.SumOfPrices(d.Verdict.Earlier)

		excess := min(d.Credited, before-min(before, d.whole.listed-d.whole.credited))
		if excess == 0 {
			continue
		}

		note := &Debt{
			Debtor: d.Debtor, Creditor: d.Creditor, Mint: d.Mint, Amount: excess, Number: d.creditNotes[len(d.creditNotes)-1],
		}
		r.Warnings = append(r.Warnings, fmt.Sprintf("%s is paid already, so %s of its credit notes goes to other "+
			"invoices or is carried forward", d.Place(), r.Format(excess, d.Mint)))

		d.covered += excess
		d.setCredited(d.Credited - excess)

		if note.spend(invoices[d.pair()]); note.Amount > 0 {
			r.unused = append(r.unused, note)
		}
	}

	for _, d := range r.cancelled {
		if r.isPaidRepeat(d) {
			r.problems = slices.DeleteFunc(r.problems, func(text string) bool { return text == d.doubt })
		}
	}
}

// isPaidRepeat reports whether it no longer matters that an invoice may repeat another: payments of its own cover it,
// and no credit note of its pair is spent on a row in doubt, where it could be lost to the real invoices. A row keeps
// only its first doubt, so that one stays if it may also stand for a dispute or for instalments.
func (r *Round) isPaidRepeat(d *Debt) bool {
	return d.mayRepeat && d.State == PaidEarlier && !slices.ContainsFunc(r.Rows(), func(other *Debt) bool {
		sharesReference := other != d && d.Invoice != "" && other.Invoice == d.Invoice
		hidesMore := other.doubt == d.doubt && (other.other.dispute != "" || other.mayBeSplit)

		return other.pair() == d.pair() && (sharesReference || hidesMore || (other.doubt != "" && other.Credited > 0))
	})
}

// spend sets a credit note against what is neither paid nor signed of some invoices.
func (d *Debt) spend(invoices []*Debt) {
	for _, other := range invoices {
		open := other.due()
		if other.Verdict.Own != nil {
			open = other.StaysOpen()
		}

		if share := min(d.Amount, open); share > 0 {
			d.Amount -= share
			other.creditNotes = append(other.creditNotes, d.Number)
			other.setCredited(other.Credited + share)
		}
	}
}

func (d *Debt) setCredited(credited uint64) {
	d.Amount = d.Amount + d.Credited - credited
	d.whole.credited = d.whole.credited - d.Credited + credited
	d.Credited = credited

	if credited == 0 {
		d.creditNotes = nil
	}

	d.settle()
}
