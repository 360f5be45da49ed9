package openitems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// A workbook's cell counts as its user sees it. The text of a sheet has the stored values, and this file corrects
// them by what each column is used for.

// describe returns what the workbook says about a cell of a row. In CSV, every cell is a visible text.
func (v *view) describe(item *Item, column int) userfile.Cell {
	if v.options.Cells == nil {
		return userfile.Cell{}
	}

	return v.options.Cells.Cell(item.Line, column)
}

func (v *view) amountCell(item *Item) userfile.Cell { return v.describe(item, v.Index(v.amount)) }

func cellName(item *Item, column int) string { return "cell " + userfile.CellName(item.Line, column) }

// takeDisplays gives the cells of the latest row the values that their user sees.
func (v *view) takeDisplays(item *Item) {
	item.stored, _ = v.figureIn(v.figureText(v.amountCell(item), item.Cells[v.amount]))
	v.setAside(item)

	for k, text := range v.Cells() {
		v.Cells()[k] = v.seenText(v.describe(item, k), k, text)
	}

	item.Row = v.Reread()
}

// seenText returns what a cell with a stored text counts as in a column.
func (v *view) seenText(c userfile.Cell, column int, stored string) string {
	switch use := v.useOf(column); {
	case stored == "" || use == naming || use == labelling: // Earlier payments were made under the stored text.
		return stored
	case c.Kind == userfile.UncalculatedCell:
		return ""
	case c.Kind == userfile.DateCell && use == selecting && c.Shown != "":
		return c.Shown
	case c.Kind == userfile.DateCell:
		return cmp.Or(c.Plain, stored)
	case v.options.RoundAsShown && c.Plain != "" && use != selecting:
		return c.Plain
	case c.Kind == userfile.TextCell && column == v.Index(v.amount):
		return v.WithoutGrouping(stored)
	case use == confirming, use == deciding && !slices.Contains(v.layout.states, column):
		return v.figureText(c, stored)
	}

	return stored
}

// figureText returns the text of a cell in the form in which figureIn reads its number, if it has one.
func (v *view) figureText(c userfile.Cell, text string) string {
	if c.Kind != userfile.NumberCell {
		return v.WithoutGrouping(text)
	}

	number, _, _ := strings.Cut(text, " ") // A format can add a word, as in "1 Yes".

	return number
}

// setAside takes the cells to the right of the last title out of a row that does not fit its header. In CSV they
// would suggest a stray separator, but a workbook's cells cannot slip.
func (v *view) setAside(item *Item) {
	if item.Err == nil || v.header == 0 {
		return
	}

	item.aside = map[int]string{}

	for k, text := range slices.Backward(v.Cells()) {
		if cellOf(v.layout.titles, k) != "" {
			return
		}

		item.aside[k] = text
		v.Cells()[k] = ""
	}
}

// mergeFromAbove returns the merged range that reaches into a row from an earlier row of the list, or nil.
func (v *view) mergeFromAbove(item *Item, column int) *userfile.Merge {
	if m := v.describe(item, column).Merge; m != nil && v.header < m.Top && m.Top < item.Line && m.Left == column {
		return m
	}

	return nil
}

// sharesParty reports whether a row's party is merged with that of the row above it.
func (v *view) sharesParty(item *Item) bool {
	return slices.ContainsFunc(v.parties, func(i int) bool { return v.mergeFromAbove(item, v.Index(i)) != nil })
}

// spreadMerges gives the latest row the labels that are merged into it. A figure stays in its first row, unless
// the amount is merged too, so that the row only continues that one.
func (v *view) spreadMerges(item *Item) {
	isContinuation := v.mergeFromAbove(item, v.Index(v.amount)) != nil
	item.ownCells = slices.Clone(item.ownCells)

	for k := range v.Cells() {
		c := v.describe(item, k)
		if c.Merge == nil || c.Merge.Top <= v.header {
			continue
		}

		use := v.useOf(k)
		isFigure := c.Kind == userfile.NumberCell && (use == unused || use == confirming)
		spreadsDown := k == c.Merge.Left && (!isFigure || isContinuation)
		spreadsAcross := c.Kind != userfile.NumberCell && (use == deciding || use == selecting)

		if spreadsDown || spreadsAcross {
			v.Cells()[k] = v.seenText(c, k, c.Merge.Text)
		}

		if use == paying {
			item.ownCells[k] = v.cell(k)
		}
	}

	item.Row = v.Reread()

	if v.reference >= 0 && !isContinuation && v.mergeFromAbove(item, v.Index(v.reference)) != nil {
		item.Cells[v.reference] = "" // A reference names one payment.
	}

	v.name(item)

	if slices.ContainsFunc(v.layout.numbers, func(k int) bool { return v.mergeFromAbove(item, k) != nil }) {
		item.Part.label += fmt.Sprint(item.Line) // It is a part of the invoice, and not a second entry.
	}
}

// isStruck reports whether a row's party, amount or name is struck through. An old due date that is says nothing.
func (v *view) isStruck(item *Item) bool {
	for k, use := range v.uses {
		if (use == paying || use == naming) && v.describe(item, k).IsStruck {
			return true
		}
	}

	return false
}

// isSumFormula reports whether a row has no number of its own, and an amount whose formula adds up other rows.
func (v *view) isSumFormula(item *Item) bool {
	return v.amountCell(item).IsSum && !invoicename.IsNumber(item.ownName)
}
