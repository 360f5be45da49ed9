package openitems

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// isLabelledAsSum reports whether a row with merged parties has a label such as "Subtotal" or "Total for Acme".
func (r *Reader) isLabelledAsSum() bool {
	return slices.ContainsFunc(r.Cells(), func(text string) bool {
		return hasTotalLabel(text) && r.namesOnlyASum(text, r.run.parties)
	})
}

// A block has the latest rows that share a merged cell.
type block struct {
	// rows are by their parties.
	rows map[string][]mergedRow
	// bottom is the last line that their merged cells reach.
	bottom int
}

// addToBlock adds a row to the block above it, or begins another.
func (r *Reader) addToBlock(item *Item) {
	b := &r.block
	if item.Line > b.bottom {
		r.closeBlock()
	}

	for k := range r.Cells() {
		if m := r.describe(item, k).Merge; m != nil {
			b.bottom = max(b.bottom, m.Bottom)
		}
	}

	if item.Line > b.bottom {
		return
	}

	if b.rows == nil {
		b.rows = map[string][]mergedRow{}
	}

	parties := strings.Join(item.Cells[:r.amount], "\n")
	name := item.Name()

	if r.reference >= 0 {
		if m := r.describe(item, r.Index(r.reference)).Merge; m != nil && m.Top < m.Bottom {
			name = item.Number // The reference stays with its first row, but does not tell that from the others.
		}
	}

	digits := strings.FieldsFunc(name, func(c rune) bool { return !unicode.IsDigit(c) })
	b.rows[parties] = append(b.rows[parties], mergedRow{
		line: item.Line, value: item.value, cell: item.amountCell, name: name, number: strings.Join(digits, " "),
		isSelected: item.Skipped == "", holdsName: item.Reference != "",
	})
}

// closeBlock objects to the rows of the latest block that may be sums.
func (r *Reader) closeBlock() {
	var found []mergedRow
	for _, rows := range r.block.rows {
		found = append(found, possibleSums(rows)...)
	}

	for _, row := range found {
		r.suspectLate(row.line, true, row.cell+" has the sum of other rows with which it shares a merged cell; "+sumRemedy)

		if !row.holdsName {
			r.survey.mergedSums[row.line] = true
		}
	}

	r.block = block{}
}

// A firstRow is the first of the rows that share a merged amount.
type firstRow struct {
	cells []string
	// isSelected reports whether it counts.
	isSelected bool
}

// skipMergedAmount reports whether a row shares the amount of one above it, and says nothing else about it.
// A row that does say something else gets an error.
func (r *Reader) skipMergedAmount(item *Item) bool {
	m := r.mergeFromAbove(item, r.Index(r.amount))
	isSelected := r.exclusion(item) == ""

	if m == nil {
		r.first = firstRow{cells: append(r.first.cells[:0], r.Cells()...), isSelected: isSelected}
		return false
	}

	if r.differsFromFirst(item, isSelected) {
		problem := fmt.Sprintf("the amount in %s is merged over rows that differ in party, state or selection; "+
			"unmerge it, and give each row its own", m)
		item.Err = &userfile.Error{Line: item.Line, Problem: problem}
		r.objectLate(m.Top, true, problem)

		return false
	}

	if !r.skipLine(item) {
		r.Reading.Skip(item.Line, "its amount is merged with the row above, and counts once")
	}

	return true
}

// differsFromFirst reports whether a row would be paid otherwise than the first one that has its merged amount.
func (r *Reader) differsFromFirst(item *Item, isSelected bool) bool {
	if !r.first.isSelected {
		return isSelected
	}

	for k, text := range r.Cells() {
		if use := r.useOf(k); use != paying && use != deciding && use != selecting {
			continue
		}

		saysOtherwise := text != "" && text != cellOf(r.first.cells, k)
		if saysOtherwise || r.fault(item, k) != "" {
			return true
		}
	}

	return false
}

// checkMerges objects to a selected row that shares what each payment needs for itself.
func (r *Reader) checkMerges(item *Item) {
	own := r.amountCell(item).Merge
	if own == nil {
		own = &userfile.Merge{Top: item.Line, Bottom: item.Line}
	}

	for _, k := range r.layout.payments {
		m := r.describe(item, k).Merge
		if m != nil && (m.Top < own.Top || m.Bottom > own.Bottom) && r.useOf(k) == deciding && !r.size(k).isZero() {
			item.add(true, fmt.Sprintf("the payment in %s is merged over several debts; unmerge it, "+
				"and give each row its own", m))
		}
	}

	for _, k := range slices.Concat(r.layout.open, r.layout.rests) {
		r.checkMergedOpen(item, k)
	}

	if r.form.Payments && r.reference >= 0 {
		if m := r.mergeFromAbove(item, r.Index(r.reference)); m != nil {
			item.Err = &userfile.Error{Line: item.Line, Problem: fmt.Sprintf("the reference in %s is merged over several "+
				"payments; unmerge it, and give each row its own", m)}
		}
	}
}

// A mergedSum is the sum of some rows that a merged range reaches into.
type mergedSum struct {
	merge *userfile.Merge
	sum   figure
}

// checkMergedOpen objects once the rows that share a merged open amount add up to more than that.
func (r *Reader) checkMergedOpen(item *Item, column int) {
	m := r.describe(item, column).Merge
	if m == nil || r.useOf(column) != deciding || r.isOpenFlag(column) {
		return
	}

	if r.merged[column].merge != m { // checkOpen compares the first row.
		r.merged[column] = mergedSum{merge: m, sum: item.value}
		return
	}

	sum := r.merged[column].sum.plus(item.value)
	r.merged[column] = mergedSum{merge: m, sum: sum}

	if open, ok := r.figureIn(m.Text); ok && sum.exceeds(open.abs()) {
		item.add(true, fmt.Sprintf("what is open in %s is merged over rows that add up to more; "+
			"unmerge it, and give each row its own", m))
	}
}
