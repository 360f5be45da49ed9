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

// filters returns the conditions of a flag that fit the latest header, and notes which do.
func (r *Reader) filters(flag string, conditions []Condition) (list []filter) {
	for _, c := range conditions {
		column := r.layout.index(c.Title)
		r.Reading.noteFlag(flag+" "+userfile.Quote(c.Title), column >= 0)

		if column < 0 {
			continue
		}

		at := slices.IndexFunc(list, func(f filter) bool { return f.column == column })
		if at < 0 {
			at = len(list)
			list = append(list, filter{column: column, is: map[string]bool{}, isNot: map[string]bool{}})
		}

		if c.Not {
			list[at].isNot[fold(c.Value)] = true
		} else {
			list[at].is[fold(c.Value)] = true
		}
	}

	return list
}

// valueFor returns the folded cell of the latest row that a filter tests. A workbook's number or date has several
// spellings, and the filter can name any of them.
func (r *Reader) valueFor(f filter) string {
	if r.options.Cells != nil {
		for _, spelling := range r.options.Cells.Cell(r.line, f.column).Spellings {
			if value := fold(spelling); f.is[value] || f.isNot[value] {
				return value
			}
		}
	}

	return fold(r.cell(f.column))
}

// exclusion returns why the user has not selected the latest row, or "". Values of one column are alternatives.
func (r *Reader) exclusion(item *Item) string {
	if r.skipsAsHidden(item) {
		return hiddenReason
	}

	for _, f := range r.where {
		if r.describe(item, f.column).Kind == userfile.UncalculatedCell { // checkCells objects to it.
			continue
		}

		if value := r.valueFor(f); f.isNot[value] || (len(f.is) > 0 && !f.is[value]) {
			return fmt.Sprintf("%s is %s", userfile.Quote(r.layout.titles[f.column]), userfile.Quote(r.cell(f.column)))
		}
	}

	return ""
}

// isSelected reports whether the user has asked for the value that a column has in the latest row.
func (r *Reader) isSelected(column int) bool {
	return slices.ContainsFunc(r.where, func(f filter) bool { return f.column == column && f.is[r.valueFor(f)] })
}

// isMarkedAsCredit reports whether any condition of --credit holds for the latest row.
func (r *Reader) isMarkedAsCredit() bool {
	return slices.ContainsFunc(r.credit, func(f filter) bool {
		value := r.valueFor(f)

		return f.is[value] || len(f.isNot) > 1 || (len(f.isNot) == 1 && !f.isNot[value])
	})
}
