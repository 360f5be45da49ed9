package openitems

import (
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A filter has all conditions on one column: the folded values after = and those after !=.
type filter struct {
	column    int
	is, isNot map[string]bool
}

func fold(value string) string { return strings.ToLower(strings.ToUpper(value)) }

// valueFor returns the folded cell of the latest row that a filter tests. A workbook's number or date has several
// spellings, and the filter can name any of them.
func (v *view) valueFor(f filter) string {
	if v.options.Cells != nil {
		for _, spelling := range v.options.Cells.Cell(v.line, f.column).Spellings {
			if value := fold(spelling); f.is[value] || f.isNot[value] {
				return value
			}
		}
	}

	return fold(v.cell(f.column))
}

// exclusion returns why the user has not selected the latest row, or "". Values of one column are alternatives.
func (v *view) exclusion(item *Item) string {
	if v.skipsAsHidden(item) {
		return hiddenReason
	}

	for _, f := range v.where {
		if v.describe(item, f.column).Kind == userfile.UncalculatedCell { // checkCells objects to it.
			continue
		}

		if value := v.valueFor(f); f.isNot[value] || (len(f.is) > 0 && !f.is[value]) {
			return fmt.Sprintf("%s is %s", userfile.Quote(v.layout.titles[f.column]), userfile.Quote(v.cell(f.column)))
		}
	}

	return ""
}

// isSelected reports whether the user has asked for the value that a column has in the latest row.
func (v *view) isSelected(column int) bool {
	return slices.ContainsFunc(v.where, func(f filter) bool { return f.column == column && f.is[v.valueFor(f)] })
}

// isMarkedAsCredit reports whether any condition of --credit holds for the latest row.
func (v *view) isMarkedAsCredit() bool {
	return slices.ContainsFunc(v.credit, func(f filter) bool {
		value := v.valueFor(f)

		return f.is[value] || len(f.isNot) > 1 || (len(f.isNot) == 1 && !f.isNot[value])
	})
}

func (v *view) skipsAsHidden(item *Item) bool {
	return v.options.SkipHidden && v.options.Hidden[item.Line]
}
