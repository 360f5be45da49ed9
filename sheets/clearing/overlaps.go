package clearing

import (
	"cmp"
	"fmt"

	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// A skippedRow is an invoice that does not count in its own file.
type skippedRow struct {
	*Debt
	reason string
}

// invoices returns the debt under each of its names, in any spelling.
func (d *Debt) invoices() (list []invoice) {
	for _, name := range []string{d.Number, d.Invoice} {
		if name != "" {
			list = append(list, invoice{d.Debtor, d.Creditor, invoicename.Key(name)})
		}
	}

	return list
}

// isUnnamed reports whether only its amount can show that a debt is in another file. A reference that an
// earlier round has given it is in nobody's books.
func (d *Debt) isUnnamed() bool { return d.Number+public(d.Invoice) == "" }

// keepSkipped remembers a row that does not count. One with an unknown party cannot be among the debts.
func (rd *reader) keepSkipped(source *openitems.Reading, item *openitems.Item) {
	debtor, badDebtor := rd.key(item.Cells[openitems.Debtor])
	creditor, badCreditor := rd.key(item.Cells[openitems.Creditor])

	if badDebtor != nil || badCreditor != nil {
		return
	}

	d := &Debt{
		File: source.File, Line: item.Line, Debtor: debtor, Creditor: creditor, Invoice: item.Reference,
		Number: item.Number, source: source,
	}
	for _, key := range d.invoices() {
		if invoicename.IsNumber(key.text) {
			rd.skipped[key] = skippedRow{d, item.Skipped}
		}
	}
}

// checkSkipped gives a doubt to the rows that another file shows as paid, or that are left out of it.
func (rd *reader) checkSkipped(rows []*Debt) {
	for _, d := range rows {
		for _, key := range d.invoices() {
			if other, found := rd.skipped[key]; found && other.source != d.source && !d.isConfirmed {
				d.doubtAsRepeat(fmt.Sprintf("%s is the invoice of %s, which is skipped (%s); "+
					"leave out both, or pass --allow-similar", d.Place(), other.Place(), other.reason))
			}
		}
	}
}

// checkOverlaps gives a doubt to rows of two files that have the same name or, if one has none, the same amount.
func checkOverlaps(rows []*Debt) {
	// These have the first row with a key. Files are read in order, so it is of another file if any is.
	first := map[mirrorKey]*Debt{}
	firstUnnamed := map[mirrorKey]*Debt{}

	for _, d := range rows {
		names, amount := d.mirrorKeys()

		others := []*Debt{firstUnnamed[amount]}
		if d.isUnnamed() {
			others = append(others, first[amount])
			firstUnnamed[amount] = cmp.Or(firstUnnamed[amount], d)
		}

		first[amount] = cmp.Or(first[amount], d)

		for _, key := range names {
			if invoicename.IsNumber(key.name) {
				others = append(others, first[key])
				first[key] = cmp.Or(first[key], d)
			}
		}

		for _, other := range others {
			if other != nil && other.source != d.source && !areDistinct(d, other) {
				doubtBoth(other, d, "may be one debt; remove one")
			}
		}
	}
}

// areDistinct reports whether two rows are different invoices, whatever else they share.
func areDistinct(a, b *Debt) bool {
	return (a.isConfirmed && b.isConfirmed) ||
		(areOfOneSeries(a.Number, b.Number) && paid.OtherNumber(a.Number, b.Number))
}
