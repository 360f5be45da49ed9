package openitems

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// hides begins each objection to something hidden.
const hides = "the workbook hides "

// struck begins the warning about a row that is struck through.
const struck = "this row is struck through"

// hiddenReason is why --skip-hidden skips a row.
const hiddenReason = "hidden in the workbook"

// checkHidden objects to a selected row that the workbook hides in whole or in part, or strikes through.
func (r *Reader) checkHidden(item *Item) {
	if r.options.Hidden[item.Line] {
		const warning = hides + "this row, and it counts all the same; --skip-hidden leaves it out"

		item.Guess = strings.TrimSuffix(warning+"; "+item.Guess, "; ")
		r.hiddenLines = append(r.hiddenLines, item.Line)
	} else if r.isStruck(item) {
		const warning = struck + ", and it counts all the same; delete it, or hide it and pass --skip-hidden"

		item.Guess = strings.TrimSuffix(warning+"; "+item.Guess, "; ")
	}

	// The row itself is visible, so --skip-hidden must neither drop it nor pay a figure that nobody has seen.
	if r.amountCell(item).IsHidden {
		item.add(r.options.SkipHidden, fmt.Sprintf(hides+"its amount in %s; unhide that, "+
			"or read another column with --column amount=TITLE", item.amountCell))
	}

	for i, c := range r.form.Columns {
		if (i < r.amount || c.Unit) && r.describe(item, r.Index(i)).IsHidden {
			item.add(false, fmt.Sprintf(hides+"its %s in %s; unhide that to check it",
				c.Names[0], cellName(item, r.Index(i))))
		}
	}
}

// checkHiddenLine objects to an invoice of which the workbook hides only some lines. item is one of its later lines.
func (r *Reader) checkHiddenLine(item *Item) {
	if r.options.Hidden[item.Line] == r.bill.isHidden {
		return
	}

	const problem = hides + "some lines of this invoice, whose amount includes them; hide all of its lines or none"

	r.objectLate(r.bill.line, r.options.SkipHidden, problem)

	if r.options.SkipHidden && r.exclusion(item) == "" { // Otherwise a visible debt would be left out.
		item.Err = &userfile.Error{Line: item.Line, Problem: problem}
	}
}

// sumsVisibleRows reports whether a row's formula adds up the rows that a filter shows, whatever its label is.
func (r *Reader) sumsVisibleRows(item *Item) bool {
	return r.isSumFormula(item) && r.visible.hasStored(item.stored) && !r.all.hasStored(item.stored)
}

// refuseFilteredTotal objects to a total of the visible rows, and to the hidden rows that it shows are not meant.
func (r *Reader) refuseFilteredTotal(item *Item) {
	total := cellName(item, r.Index(r.amount))
	item.Err = &userfile.Error{Line: item.Line, Problem: "the total in " + total + " is that of the visible rows; " +
		"pass --skip-hidden to count only those, or unhide the others"}

	for _, line := range r.hiddenLines {
		r.objectLate(line, true, hides+"this row, and the total in "+total+" leaves it out; pass --skip-hidden")
	}

	r.hiddenLines = nil
}
