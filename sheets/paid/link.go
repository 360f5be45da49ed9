package paid

import (
	"cmp"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// A link is how strongly the names of a payment tie it to a debt.
type link int

const (
	none link = iota
	// resembled and quoted are guesses: the names are alike, or a plain payment has the very name.
	resembled
	quoted
	// numbered is a plain payment whose memo is the exact, unique number of a planned debt.
	numbered
	// repeated is a round's record of a name that may recur, such as "Management fee".
	repeated
	// partly is a record that has one of the debt's names and differs in the other, as an instalment's does.
	partly
	recorded
)

// OtherNumber reports whether two invoice numbers are both known, and differ.
func OtherNumber(a, b string) bool {
	return a != "" && b != "" && invoicename.Compare(a, b) == invoicename.Different
}

func (d *Debt) isOnTopOf(p *Payment) bool {
	return slices.Contains(d.OnTopOf, p.Mark())
}

func (d *Debt) hasChecked(p *Payment) bool {
	return p.State == client.Settled && 0 < p.Height && p.Height <= d.Checked
}

// wouldHaveMarked reports whether the debt is a sheet's row whose plan could not have overlooked a payment without
// a record, because a round has published its invoice. Unless it is marked, such a payment is newer than the sheet.
func (d *Debt) wouldHaveMarked(p Payment) bool {
	serial, invoice := Split(p.Memo)

	return !d.isPlanned() && IsOfRound(d.Reference) && p.Open == 0 && serial != "" && invoice != "" && invoice == d.Invoice
}

// isOther reports whether a payment was for another number, by the home's records or else by those of the plan.
func (d *Debt) isOther(p *Payment) bool {
	if IsOfRound(p.Memo) && p.Number == "" {
		return d.Number != "" && d.hasChecked(p)
	}

	return OtherNumber(d.Number, p.Number)
}

// link compares a debt with a payment to its payee.
func (d *Debt) link(p *Payment) link {
	l := cmp.Or(d.proof(p), d.guess(p))
	if l < numbered && slices.Contains(d.Namesakes, p.Alias()) {
		return partly
	}

	return max(l, d.garbledLink(p))
}

// proof compares a debt with the names under which a payment was planned or signed.
func (d *Debt) proof(p *Payment) link {
	own, _ := Split(d.Reference)
	carried, _ := Split(d.Invoice)

	serial, name := Split(p.Memo)
	if serial == "" {
		name = p.Reference
	}

	from, _ := Split(name)
	isName := func(text string) bool { return name != "" && (name == text || name == Published(text)) }
	isNumber := func(text string) bool { return invoicename.Compare(text, p.Number) >= invoicename.Respelled }
	areBothWritten := d.Invoice != "" && name != "" && carried == "" && from == ""
	haveOwnNames := areBothWritten && !isName(d.Invoice) && !isName(d.Number)

	switch {
	case slices.Contains(d.Aliases, p.Alias()), isName(own), carried != "" && (carried == serial || carried == from):
		return recorded
	case d.isOther(p) && (isName(d.Number) || isNumber(d.Invoice)): // One party's reference is the other's number.
		return partly
	case d.isOther(p):
		return none
	case isNumber(d.Number) && haveOwnNames && !isNumber(d.Invoice):
		return partly
	case serial != "" && isName(d.Invoice) && !invoicename.IsUnique(d.Invoice) && !isNumber(d.Number):
		return repeated
	case isNumber(d.Number), isNumber(d.Invoice), isName(d.Number), isName(d.Invoice) && invoicename.IsUnique(d.Invoice):
		return recorded
	}

	return none
}

// guess compares a debt with all names of a payment. The weaker the likeness, the more must agree beside it.
func (d *Debt) guess(p *Payment) link {
	_, memo := Split(p.Memo)
	closest := func(text string) invoicename.Match {
		return max(invoicename.Compare(text, memo), invoicename.Compare(text, p.Reference),
			invoicename.Compare(text, p.Number))
	}

	number := closest(d.Number)
	invoice := closest(d.Invoice)
	isPublic := d.isPublic()
	countsMemos := d.isPlanned() && !d.distrustsMemos

	switch {
	case d.isOther(p):
	case countsMemos && invoicename.IsUnique(p.Memo) && (p.Memo == d.Invoice || p.Memo == d.Number):
		return numbered
	case number == invoicename.Equal, isPublic && invoice == invoicename.Equal && invoicename.IsUnique(d.Invoice):
		return quoted
	case number >= invoicename.Respelled, isPublic && invoice >= invoicename.Reformatted,
		p.Transfer == d.Transfer && max(number, invoice) >= invoicename.Damaged, d.Shown != nil && *d.Shown == p.ID:
		return resembled
	}

	return none
}
