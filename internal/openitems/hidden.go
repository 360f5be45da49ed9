package openitems

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// hides begins each objection to something hidden.
const hides = "the workbook hides "

// checkHidden objects to a selected row that the workbook hides in whole or in part.
func (r *Reader) checkHidden(item *Item) {
	if r.options.Hidden[item.Line] {
		const warning = hides + "this row, and it counts all the same; --skip-hidden leaves it out"

		item.Guess = strings.TrimSuffix(warning+"; "+item.Guess, "; ")
		r.hiddenLines = append(r.hiddenLines, item.Line)
	}

	// The row itself is visible, so --skip-hidden must neither drop it nor pay a figure that nobody has seen.
	if r.amountCell(item).IsHidden {
		item.add(r.options.SkipHidden, fmt.Sprintf(hides+"its amount in %s; unhide that, "+
			"or read another column with --column amount=TITLE", item.amountCell))
	}

	for _, i := range r.parties {
		if r.describe(item, r.Index(i)).IsHidden {
			item.add(false, fmt.Sprintf(hides+"its %s in %s; unhide that to check it",
				r.form.Columns[i].Names[0], cellName(item, r.Index(i))))
		}
	}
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
