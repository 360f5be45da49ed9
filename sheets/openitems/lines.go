package openitems

import (
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A bill has the rows so far of one invoice, in a file whose rows are lines with the amount of the whole.
type bill struct {
	// key is what all its rows have in common, and line is that of the first, or 0 if that does not count.
	key  string
	line int
	// isHidden reports whether a workbook hides its first row.
	isHidden bool
	// title is that of the column of the lines' own amounts.
	title string
	// sum is that of the lines, and charges has those of their taxes by column.
	total, sum figure
	charges    map[int]figure

	// addsUp reports whether the lines make up the total. mustAddUp is false where the file may lack the tax.
	addsUp, mustAddUp bool
}

// skipLine reports whether a row is a further line of the invoice above it, whose amount it repeats.
// An invoice without a number ends where its lines add up.
func (r *Reader) skipLine(item *Item) bool {
	if r.layout.line < 0 {
		return false
	}

	own, hasOwn := r.figureIn(r.cell(r.layout.line))
	key := strings.Join(item.Cells, "\n") + "\n" + item.Number

	repeats := key == r.bill.key && (item.Number != "" || !r.bill.addsUp || own.isZero())
	if repeats {
		r.Reading.Skip(item.Line, "a further line of the invoice above, with the amount of the whole invoice")
	} else {
		r.closeBill()
		r.bill = bill{
			key: key, title: r.layout.titles[r.layout.line], total: r.whole(item), charges: map[int]figure{},
			isHidden: r.options.Hidden[item.Line],
		}
	}

	b := &r.bill
	b.sum = b.sum.plus(own)
	b.mustAddUp = b.mustAddUp || (repeats && item.Name() == "")
	missing := b.total.minus(b.sum.abs()).abs()
	lacksLines := !hasOwn && !repeats && item.Number != ""
	b.addsUp = lacksLines || r.hasCharge(missing)

	for _, k := range r.layout.charges {
		charge, isNumber := r.figureIn(r.cell(k))
		b.mustAddUp = b.mustAddUp || isNumber
		b.charges[k] = b.charges[k].plus(charge)
		b.addsUp = b.addsUp || b.charges[k].abs().isNear(missing)
	}

	b.addsUp = b.addsUp || r.chargesMakeUp(b.total.minus(b.sum.abs()))

	// Without a total, the lines of an invoice that is paid in part exceed all that the file shows.
	hasTotal := !r.layout.isOpen || len(r.layout.totals)+len(r.layout.payments) > 0
	b.addsUp = b.addsUp || (!hasTotal && item.Number != "" && b.sum.abs().exceeds(b.total))

	return repeats
}

// maxCombinations bounds the sums of an invoice's charges that are tried.
const maxCombinations = 1000

// chargesMakeUp reports whether some of the latest invoice's charges, less its discounts, have a sum.
// A column has the charge of each line, or repeats that of the invoice.
func (r *Reader) chargesMakeUp(sum figure) bool {
	sums := []figure{{}}

	for _, k := range r.layout.charges {
		without := sums

		for _, charge := range slices.Compact([]figure{r.size(k), r.bill.charges[k].abs()}) {
			if charge.isZero() || len(sums) > maxCombinations {
				continue
			}

			if strings.Contains(r.layout.unread[k], "discount") {
				charge = charge.negated()
			}

			for _, s := range without {
				sums = append(sums, s.plus(charge))
			}
		}
	}

	return slices.ContainsFunc(sums, sum.isNear)
}

// closeBill objects to the latest invoice if its lines do not add up.
func (r *Reader) closeBill() {
	b := r.bill
	r.bill = bill{}

	if b.addsUp {
		return
	}

	// No tax is more than a third of the lines.
	missing := b.total.minus(b.sum.abs())
	mayBeTax := !b.mustAddUp && missing.top >= 0 && b.sum.abs().exceeds(missing.plus(missing).plus(missing))

	r.suspectLate(b.line, !mayBeTax, fmt.Sprintf("the invoice is for %s, and its lines add up to %s; export it whole, "+
		"or keep one row per invoice and pass --ignore-column %s", b.total, b.sum.abs(), userfile.Quote(b.title)))
}
