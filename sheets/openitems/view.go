package openitems

import (
	"slices"
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// A view reads the cells of the latest row: their texts, numbers and names, and whether the user has selected it.
// It remembers no other row and raises no objection, because judging is left to the [Reader].
type view struct {
	*userfile.Table

	form    Form
	options Options
	// amount and reference are indexes of columns; the latter may be -1. parties are those that the file has.
	amount, reference int
	parties           []int

	// line is that of the latest row.
	line int

	// These belong to the latest header.
	header        int
	layout        *layout
	where, credit []filter
	uses          []use
	// isMapped reports whether the user has chosen the amount's column, and negates whether with a minus.
	isMapped, negates bool
}

// title returns that of a column in the latest header, or "".
func (v *view) title(column int) string {
	if titles, _ := v.Titles(); titles != nil {
		return titles[column]
	}

	return ""
}

// cell returns one of the latest row, or "".
func (v *view) cell(k int) string { return cellOf(v.Cells(), k) }

func cellOf(cells []string, k int) string {
	if k >= 0 && k < len(cells) {
		return cells[k]
	}

	return ""
}

// number reads a cell of a column that is not read. A dash is zero, as in accounting formats.
func (v *view) number(cell string) (_ userfile.Amount, negative, ok bool) {
	if cell == "" {
		return userfile.Amount{}, false, false
	}

	if strings.Trim(cell, "$€£ -–") == "" {
		return userfile.Amount{}, false, true
	}

	a, negative, err := v.Peek(cell)
	if err != nil && strings.Count(cell, ",")+strings.Count(cell, ".") == 1 { // The amounts do not show the mark.
		a, negative, err = v.Peek(strings.NewReplacer(",", "", ".", "").Replace(cell))
	}

	return a, negative, err == nil
}

// figureIn reads a cell of a column that is not read, and reports whether it has a number.
func (v *view) figureIn(cell string) (figure, bool) {
	a, negative, ok := v.number(cell)

	return figureOf(a, negative), ok
}

// size returns the number in a column of the latest row without its sign, or zero.
func (v *view) size(column int) figure {
	f, _ := v.figureIn(v.cell(column))

	return f.abs()
}

// largest returns the column with the greatest size in the latest row, or -1 if none has one.
func (v *view) largest(columns []int) int {
	best := -1

	for _, k := range columns {
		if v.size(k).exceeds(v.size(best)) {
			best = k
		}
	}

	return best
}

// isFigure reports whether a cell of a column has a number that does not name its row.
func (v *view) isFigure(column int, cell string) bool {
	_, isNumber := v.figureIn(cell)

	return isNumber && v.IsUnread(column) && column != v.layout.reference && !slices.Contains(v.layout.numbers, column)
}

// hasAmount reports whether a row has an amount other than zero, or a text in its place.
func (v *view) hasAmount(item *Item) bool {
	c := v.amountCell(item)

	text := item.Cells[v.amount]
	if c.Merge != nil {
		text = c.Merge.Text
	}

	value, isNumber := v.figureIn(v.figureText(c, text))
	isZero := isNumber && value.isZero()

	return text != "" && c.HasValue() && !isZero
}

// hasBooking reports whether the latest row has a payment or a credit, which may lower the debt above it.
func (v *view) hasBooking() bool {
	l := v.layout

	return v.largest(slices.Concat(l.payments, l.credited, []int{l.debit, l.credit})) >= 0
}

// hasNoteOnUnit reports whether the latest row has a text such as "Amounts in cents", which concerns other rows.
func (v *view) hasNoteOnUnit() bool {
	return slices.ContainsFunc(v.Cells(), func(text string) bool {
		a, _, isNumber := v.number(text)
		isPrice := isNumber && (a.Digits == 0 || v.IsCode(a.Unit))

		return !isPrice && !v.IsCode(text) && len(v.UnitsIn(text)) > 0
	})
}

// continuesHeader reports whether the latest row follows the header, and has the title of a column that can show
// that a row is not owed.
func (v *view) continuesHeader() bool {
	return v.line == v.header+1 && slices.ContainsFunc(v.Cells(), func(cell string) bool {
		title := userfile.Squeeze(cell)

		return statePattern.MatchString(title) || isIn(paidTitles+" "+openTitles+" "+flagTitles, title)
	})
}

// name sets an item's reference and number. A number without a digit, such as n/a, is none.
func (v *view) name(item *Item) {
	item.Reference = v.cell(v.layout.reference)
	if v.reference >= 0 {
		item.Reference = item.Cells[v.reference]
	}

	item.Part = Part{IsInvoice: v.layout.hasInvoices || isCalledInvoice(item.Reference)}
	item.Part.ReferenceIsInvoice = v.layout.referencesAreInvoices || isCalledInvoice(item.Reference)

	for _, k := range v.layout.parts {
		item.Part.label += v.cell(k) + "\n"
	}

	for _, k := range v.layout.numbers {
		cell := v.cell(k)
		if invoicename.IsNumber(cell) && len(cell) <= userfile.MaxCell && (v.layout.hasInvoices || isCalledInvoice(cell)) {
			item.Number = cell
			item.Part.IsInvoice = true

			return
		}
	}
}

// isCalledInvoice reports whether a name begins with a word for an invoice, as INV-7 does.
func isCalledInvoice(name string) bool {
	word := name[:len(name)-len(strings.TrimLeftFunc(name, unicode.IsLetter))]

	return isIn(invoices+" re rg", strings.ToLower(word))
}

// grossColumn returns that of a row's amount before any payment, or -1. Where the open amount is the difference
// between the row's debit and credit, it is the larger of them.
func (v *view) grossColumn(item *Item) int {
	if l := v.layout; l.gross < 0 && min(l.debit, l.credit) >= 0 &&
		v.size(l.debit).minus(v.size(l.credit)).abs() == figureOf(item.Amount, false) {
		return v.largest([]int{l.debit, l.credit})
	}

	return v.layout.gross
}

// whole returns the amount of a row's invoice before any payment, as far as the row shows it.
func (v *view) whole(item *Item) figure {
	switch total := v.size(v.largest(v.layout.totals)); {
	case !v.layout.isOpen:
		return item.value.abs()
	case !total.isZero():
		return total
	}

	return item.value.abs().plus(v.size(v.largest(v.layout.payments)))
}

// sumOfBuckets returns the sum of the row's ageing buckets, which is its own amount.
func (v *view) sumOfBuckets() (sum figure) {
	for k, title := range v.layout.unread {
		if f, ok := v.figureIn(v.cell(k)); ok && bucketPattern.MatchString(title) {
			sum = sum.plus(f)
		}
	}

	return sum
}
