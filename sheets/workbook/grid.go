package workbook

import (
	"slices"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A grid describes the cells of a sheet. It is a [userfile.Sheet].
type grid struct {
	// rows has the cells with content, by line and in the order of their columns.
	rows map[int][]cell
	// hiddenRows are by line, and hiddenColumns by index.
	hiddenRows    map[int]bool
	hiddenColumns [excelize.MaxColumns]bool
	// merges are the merged ranges, and arrays those that one array formula fills.
	merges, arrays ranges
	// spellings are by line and column.
	spellings map[[2]int][]string
}

// A cell is what a grid keeps of one. It is small, because a sheet has up to millions.
type cell struct {
	// display is nil if the value is shown as it is stored.
	display  *userfile.Display
	column   int32
	kind     userfile.CellKind
	format   formatKind
	isSum    bool
	isStruck bool
}

// Cell implements [userfile.Sheet].
func (g *grid) Cell(line, column int) userfile.Cell {
	if column < 0 || column >= len(g.hiddenColumns) {
		return userfile.Cell{}
	}

	described := userfile.Cell{Merge: g.merges.at(line, column), IsHidden: g.hiddenColumns[column]}
	if m := described.Merge; m != nil {
		line = m.Top
		column = m.Left
	}

	c := g.find(line, column)
	described.Kind = c.kind
	described.IsSum = c.isSum
	described.IsStruck = c.isStruck
	described.Spellings = g.spellings[[2]int{line, column}]

	// Only the first cell of an array has its formula.
	if a := g.arrays.at(line, column); a != nil && g.find(a.Top, a.Left).kind == userfile.UncalculatedCell {
		described.Kind = userfile.UncalculatedCell
	}

	if c.display != nil {
		described.Display = *c.display
		described.IsHidden = described.IsHidden || c.display.Shown == ""
	}

	return described
}

// find returns a cell, which is the zero value if it is empty.
func (g *grid) find(line, column int) *cell {
	row := g.rows[line]

	at, found := slices.BinarySearchFunc(row, column, func(c cell, k int) int { return int(c.column) - k })
	if !found {
		return new(cell)
	}

	return &row[at]
}
