package userfile

import (
	"slices"
	"strconv"
	"strings"
)

// A Sheet has what the text of a workbook's sheet cannot say about its cells.
type Sheet interface {
	// Cell describes one cell. Lines count from 1, and columns from 0.
	Cell(line, column int) Cell
}

// A CellKind is the type of a cell's value.
type CellKind uint8

// These are the kinds of cells.
const (
	// TextCell is also the kind of an empty cell.
	TextCell CellKind = iota
	NumberCell
	// DateCell is a number that is shown as a date or a time.
	DateCell
	// ErrorCell has a value such as #N/A.
	ErrorCell
	// UncalculatedCell has a formula without a saved result.
	UncalculatedCell
)

// A Cell describes a cell of a [Sheet]. A merged cell has the value of the first cell of its range.
type Cell struct {
	Kind CellKind
	// IsSum reports whether its formula adds up other rows of its own column.
	IsSum bool
	// IsHidden reports whether its column or its format hides it.
	IsHidden bool
	// IsStruck reports whether its font strikes it through.
	IsStruck bool
	// Merge is nil unless the cell is merged with others.
	Merge *Merge
	// Spellings has the ways to write a number or a date: as stored, as shown and in plain notation. To save memory,
	// it is nil unless the user's conditions name one of them.
	Spellings []string

	Display
}

// HasValue reports whether the cell is neither an error nor a formula without a result.
func (c Cell) HasValue() bool { return c.Kind != ErrorCell && c.Kind != UncalculatedCell }

// A Display tells how a format changes a number. It is empty if the number is shown as it is stored.
type Display struct {
	// Shown is what the user sees.
	Shown string
	// Plain is the same in plain notation: the rounded number, or a date as in 2026-05-12. It is empty if the
	// format does more than round.
	Plain string
}

// A Merge is a range of merged cells, with its last line and column. Text is that of its first cell.
type Merge struct {
	Top, Bottom, Left, Right int
	Text                     string
}

// String returns the range as a spreadsheet names it, such as E2:E3.
func (m *Merge) String() string { return CellName(m.Top, m.Left) + ":" + CellName(m.Bottom, m.Right) }

// CellName returns the name that a spreadsheet gives a cell, such as B7.
func CellName(line, column int) string {
	const letters = 26

	name := strconv.Itoa(line)
	for ; column >= 0; column = column/letters - 1 {
		name = string(rune('A'+column%letters)) + name
	}

	return name
}

// Index returns where a row has a [Column], or -1.
func (t *Table) Index(column int) int { return t.at[column] }

// NamesUnit reports whether the cells with an index are checked for the amount's unit although they are not read.
func (t *Table) NamesUnit(k int) bool { return t.IsUnread(k) && t.roles[k] >= token }

// Reread returns the latest row again, after the caller has changed [Table.Cells].
func (t *Table) Reread() Row {
	return Row{Line: t.rows.start, Cells: t.cells, Err: t.pick(t.rows.cells)}
}

// withMergedTitles returns a header with the titles that are merged into it from above, so that their columns are
// checked.
func (t *Table) withMergedTitles(cells []string) []string {
	if t.mapping.Cells == nil {
		return cells
	}

	cells = slices.Clone(cells)
	for k := range cells {
		if m := t.mapping.Cells.Cell(t.rows.start, k).Merge; m != nil && m.Left == k {
			cells[k] = m.Text
		}
	}

	return cells
}

// WithoutGrouping returns 1234 for the text 1.234 if the file's amounts have a decimal comma, so that it cannot be
// mistaken for a stored number. It returns any other text unchanged.
func (t *Table) WithoutGrouping(text string) string {
	if t.mark != ',' {
		return text
	}

	unsigned, _ := cutSign(text)
	if _, err := t.amount(unsigned, t.markLine); err != nil {
		return text
	}

	return strings.ReplaceAll(text, ".", "")
}

// isStoredNumber reports whether a row has a workbook's number in a column, and not a text that someone has typed.
func (t *Table) isStoredNumber(row Row, column int) bool {
	if t.mapping.Cells == nil {
		return t.mapping.IsWorkbook
	}

	return t.mapping.Cells.Cell(row.Line, t.at[column]).Kind != TextCell
}

// workbookAmount reads a cell that may be a stored number. Those have a decimal point in every locale, so they
// neither follow nor show the notation of the texts beside them.
func (t *Table) workbookAmount(text string) (a Amount, err error) {
	defer func(mark byte) { t.mark = mark }(t.mark)

	marks := []byte{'.', ','}

	switch {
	case !strings.Contains(text, ","):
		marks = []byte{'.'}
	case t.mark == ',':
		marks = []byte{','}
	}

	for _, mark := range marks {
		t.mark = mark
		if a, err = t.amount(text, t.markLine); err == nil {
			break
		}
	}

	return a, err
}
