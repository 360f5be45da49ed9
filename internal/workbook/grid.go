package workbook

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// maxMergedColumns bounds the sum of the widths of all merged ranges, each of which is listed once per column.
const maxMergedColumns = 4_000_000

// A grid describes the cells of a sheet. It is a [userfile.Sheet].
type grid struct {
	// rows has the cells with content, by line and in the order of their columns.
	rows map[int][]cell
	// hiddenRows are by line, and hiddenColumns by index.
	hiddenRows    map[int]bool
	hiddenColumns [excelize.MaxColumns]bool
	// merges has the ranges that touch each column, from top to bottom. mergedColumns counts its entries.
	merges        map[int][]*userfile.Merge
	mergedColumns int
}

// A cell is what a grid keeps of one. It is small, because a sheet has up to millions.
type cell struct {
	// display is nil if the value is shown as it is stored.
	display *userfile.Display
	column  int32
	kind    userfile.CellKind
	format  formatKind
	isSum   bool
	// hasZeroResult reports whether a formula's saved result is 0 or empty.
	hasZeroResult bool
}

// Cell implements [userfile.Sheet].
func (g *grid) Cell(line, column int) userfile.Cell {
	if column < 0 || column >= len(g.hiddenColumns) {
		return userfile.Cell{}
	}

	described := userfile.Cell{Merge: g.mergeAt(line, column), IsHidden: g.hiddenColumns[column]}
	if m := described.Merge; m != nil {
		line = m.Top
		column = m.Left
	}

	c := g.find(line, column)
	described.Kind = c.kind
	described.IsSum = c.isSum

	if c.display != nil {
		described.Display = *c.display
		described.IsHidden = described.IsHidden || c.display.Shown == ""
	}

	return described
}

// find returns a cell, which is the zero value if it is empty.
func (g *grid) find(line, column int) cell {
	row := g.rows[line]

	at, found := slices.BinarySearchFunc(row, column, func(c cell, k int) int { return int(c.column) - k })
	if !found {
		return cell{}
	}

	return row[at]
}

// mergeAt returns the merged range that has a cell, or nil.
func (g *grid) mergeAt(line, column int) *userfile.Merge {
	list := g.merges[column]

	at := sort.Search(len(list), func(k int) bool { return list[k].Bottom >= line })
	if at == len(list) || list[at].Top > line {
		return nil
	}

	return list[at]
}

// addMerge adds a range such as E2:E3.
func (g *grid) addMerge(name string) error {
	first, last, isRange := strings.Cut(name, ":")
	if !isRange {
		return nil
	}

	x1, y1, badFirst := excelize.CellNameToCoordinates(first)
	x2, y2, badLast := excelize.CellNameToCoordinates(last)

	if badFirst != nil || badLast != nil {
		return fmt.Errorf("%s is not a range of cells", userfile.Quote(name))
	}

	m := &userfile.Merge{Top: min(y1, y2), Bottom: max(y1, y2), Left: min(x1, x2) - 1, Right: max(x1, x2) - 1}

	g.mergedColumns += m.Right - m.Left + 1
	if g.mergedColumns > maxMergedColumns {
		return errors.New("it has too many merged cells")
	}

	for k := m.Left; k <= m.Right; k++ {
		g.merges[k] = append(g.merges[k], m)
	}

	return nil
}

// sortMerges prepares the ranges for mergeAt. Of two that overlap, which no spreadsheet writes, the upper counts.
func (g *grid) sortMerges() {
	for k, list := range g.merges {
		slices.SortStableFunc(list, func(a, b *userfile.Merge) int { return cmp.Or(a.Top-b.Top, b.Bottom-a.Bottom) })

		kept := list[:1]
		for _, m := range list[1:] {
			if m.Bottom > kept[len(kept)-1].Bottom {
				kept = append(kept, m)
			}
		}

		g.merges[k] = kept
	}
}
