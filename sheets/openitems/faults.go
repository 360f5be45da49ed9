package openitems

import (
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// This file objects to the cells of a workbook that cannot count as their user sees them. Each objection names the
// cell and the remedy.

const recalculate = "open the workbook in a spreadsheet, recalculate it (Ctrl+Shift+F9 in LibreOffice), and save it"

// fault returns why a cell has no value that can count and what to do, or "".
func (r *Reader) fault(item *Item, column int) string {
	switch c := r.describe(item, column); {
	case c.Kind == userfile.UncalculatedCell:
		return cellName(item, column) + " has a formula that was never calculated; " + recalculate
	case c.Kind == userfile.ErrorCell && !r.isSelected(column):
		return fmt.Sprintf("%s shows the error %s; correct its formula, or type its value",
			cellName(item, column), userfile.Quote(r.cell(column)))
	case c.Kind == userfile.DateCell && r.expectsAmount(column, c.Shown):
		return fmt.Sprintf("%s shows %s, but holds a date or a time; format it as a number, and type the amount again",
			cellName(item, column), userfile.Quote(c.Shown))
	}

	return ""
}

// expectsAmount reports whether a date stands in the place of an amount. A column such as "Paid" or "Open" can have
// real dates, so there it must also be shown like an amount.
func (r *Reader) expectsAmount(column int, shown string) bool {
	title := cellOf(r.layout.unread, column)
	_, looksLikeAmount := r.figureIn(shown)

	switch {
	case column == r.Index(r.amount) || moneyPattern.MatchString(title):
		return true
	case slices.Contains(r.layout.payments, column) || isIn("open offen", title):
		return looksLikeAmount
	}

	return slices.Contains(r.layout.open, column) || slices.Contains(r.layout.rests, column)
}

// checkAmountCell refuses an amount that is not a figure, and names the cell in any other error about it.
func (r *Reader) checkAmountCell(item *Item) {
	column := r.Index(r.amount)
	item.amountCell = cellName(item, column)

	if fault := r.fault(item, column); fault != "" {
		item.Amount = userfile.Amount{}
		item.BadAmount = &userfile.Error{Line: item.Line, Problem: fault}
	} else if e, ok := errors.AsType[*userfile.Error](item.BadAmount); ok {
		e.Problem = item.amountCell + ": " + e.Problem + r.amountRemedy(item)
	}

	if c := r.amountCell(item); !r.options.RoundAsShown {
		item.rounded = c.Plain
	}
}

// amountRemedy returns the end of an error about an amount that cannot be read, or "".
func (r *Reader) amountRemedy(item *Item) string {
	switch c := r.amountCell(item); {
	case c.Merge != nil && item.Cells[r.amount] == "":
		return fmt.Sprintf("; it is merged over %s, so unmerge it, and keep the header in one row", c.Merge)
	case c.Plain != "" && !r.options.RoundAsShown:
		return "; --round-as-shown counts it as " + c.Plain
	}

	return ""
}

// checkCells objects to the cells of a selected row that cannot count as they are seen.
func (r *Reader) checkCells(item *Item) {
	for k := range r.Cells() {
		fault := r.fault(item, k)

		switch use := r.useOf(k); {
		case fault == "" || use == unused || k == r.Index(r.amount):
		case use == paying || (use == naming && r.form.Payments && !r.IsUnread(k)):
			item.Err = &userfile.Error{Line: item.Line, Problem: fault}
		case use == deciding || use == naming:
			item.add(true, fault+"; --ignore-column "+userfile.Quote(cellOf(r.layout.titles, k))+" passes over the column")
		default:
			item.add(use == selecting, fault)
		}
	}

	if r.isSumFormula(item) && !r.selected.whole.isZero() {
		item.add(true, item.amountCell+` adds up other rows, which count already; write "Total" in place of its party, `+
			"or type the amount if it is a debt")
	}

	c := r.amountCell(item)

	switch stored := item.Cells[r.amount]; {
	case c.Kind != userfile.NumberCell || c.Shown == "":
	case c.Plain == "":
		item.add(r.options.RoundAsShown, fmt.Sprintf("%s shows %s, but holds %s; give it a format such as 0.00",
			item.amountCell, userfile.Quote(c.Shown), stored))
	case !r.options.RoundAsShown:
		item.add(false, fmt.Sprintf("%s shows %s, and counts as %s; --round-as-shown rounds it",
			item.amountCell, c.Shown, stored))
	}
}

// Explain adds the cell and the remedy to an error about the decimal places of a workbook's amount. It returns
// any other error unchanged.
func (i *Item) Explain(err error) error {
	if _, ok := errors.AsType[userfile.PlacesError](err); !ok || i.amountCell == "" {
		return err
	}

	if i.rounded == "" {
		return fmt.Errorf("%w; give %s a number format such as 0.00, and pass --round-as-shown", err, i.amountCell)
	}

	return fmt.Errorf("%w; --round-as-shown counts %s as the %s that it shows", err, i.amountCell, i.rounded)
}

// skipUncalculatedTotal reports whether a total has a formula without a result, and decides nothing. Below hidden
// rows it does, because it would show whether they are meant.
func (r *Reader) skipUncalculatedTotal(item *Item, isLabelled bool) bool {
	c := r.amountCell(item)
	if c.Kind != userfile.UncalculatedCell || (!isLabelled && !c.IsSum) {
		return false
	}

	if len(r.hiddenLines) > 0 {
		item.Err = &userfile.Error{Line: item.Line, Problem: r.fault(item, r.Index(r.amount))}
		return false
	}

	r.endSection()
	r.Reading.Skip(item.Line, "a total, whose formula was never calculated")

	return true
}
