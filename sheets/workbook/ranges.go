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

// maxRangeColumns bounds the sum of the widths of all ranges, each of which is listed once per column.
const maxRangeColumns = 4_000_000

// ranges finds the range of cells that a cell is in. The zero value is empty.
type ranges struct {
	// byColumn has the ranges that touch each column, from top to bottom. entries counts them for all columns.
	byColumn map[int][]*userfile.Merge
	entries  int
}

// at returns the range that has a cell, or nil.
func (r *ranges) at(line, column int) *userfile.Merge {
	list := r.byColumn[column]

	at := sort.Search(len(list), func(k int) bool { return list[k].Bottom >= line })
	if at == len(list) || list[at].Top > line {
		return nil
	}

	return list[at]
}

// add adds a range such as E2:E3.
func (r *ranges) add(name string) error {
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

	r.entries += m.Right - m.Left + 1
	if r.entries > maxRangeColumns {
		return errors.New("it has too many merged cells or array formulas")
	}

	if r.byColumn == nil {
		r.byColumn = map[int][]*userfile.Merge{}
	}

	for k := m.Left; k <= m.Right; k++ {
		r.byColumn[k] = append(r.byColumn[k], m)
	}

	return nil
}

// sort prepares the ranges for lookups. Of two that overlap, which no spreadsheet writes, the upper counts.
func (r *ranges) sort() {
	for k, list := range r.byColumn {
		slices.SortStableFunc(list, func(a, b *userfile.Merge) int { return cmp.Or(a.Top-b.Top, b.Bottom-a.Bottom) })

		kept := list[:1]
		for _, m := range list[1:] {
			if m.Bottom > kept[len(kept)-1].Bottom {
				kept = append(kept, m)
			}
		}

		r.byColumn[k] = kept
	}
}
