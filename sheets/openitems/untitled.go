package openitems

import (
	"cmp"
	"fmt"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A workbook can have cells whose title is not known: a note beside the table, or a column whose title is a formula
// without a result. Such a cell stops a command only if it could mean that its row is not owed.

// checkUntitled objects to the cells of a selected row whose title is not known.
func (r *Reader) checkUntitled(item *Item) {
	for k, text := range r.Cells() {
		text = cmp.Or(text, item.aside[k])
		if text == "" || r.useOf(k) != unused || !r.describe(item, k).HasValue() {
			continue
		}

		if problem := r.titleProblem(item, k); problem != "" {
			item.add(r.mayDenyDebt(item, text),
				fmt.Sprintf("%s says %s, and %s", cellName(item, k), userfile.Quote(text), problem))
		}
	}
}

// titleProblem returns why a column's title is not known and what to do, or "".
func (r *Reader) titleProblem(item *Item, column int) string {
	decides := func(k int) bool { return r.useOf(k) == deciding || r.useOf(k) == selecting }

	switch title := r.options.Cells.Cell(r.header, column); {
	case title.Kind == userfile.UncalculatedCell:
		return "its title is a formula that was never calculated; " + recalculate
	case title.Merge != nil && decides(title.Merge.Left):
		return fmt.Sprintf("its title is merged over %s; give each column its own title", title.Merge)
	case item.aside[column] != "":
		return "its column has no title; type one into " + userfile.CellName(r.header, column)
	}

	return ""
}

// mayDenyDebt reports whether a text would stop its row under a title such as "Status" or "Paid".
func (r *Reader) mayDenyDebt(item *Item, text string) bool {
	if paid, isNumber := r.figureIn(text); isNumber {
		return !r.layout.isOpen && !paid.isZero() && !paid.abs().exceeds(item.value.abs())
	}

	return isYes(text) || isIn(notOwed+" "+inactive+" "+partlyOwed+" "+creditNotes, stateOf(text))
}
