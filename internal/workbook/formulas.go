package workbook

import (
	"cmp"
	"regexp"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

var (
	// sumFormula matches a formula that adds up one range, and captures its first and last cell.
	sumFormula = regexp.MustCompile(`^=?(?:SUM\(|SUBTOTAL\((?:10)?9, ?)([$A-Z]+\d+):([$A-Z]+\d+)\)$`)
	// tableTotal matches the formula of a table's total row, such as SUBTOTAL(109,Bills[Amount]).
	tableTotal = regexp.MustCompile(`^=?SUBTOTAL\(109,[\pL\d_.]*\[[^\]]+\]\)$`)
	// cellReference matches the name of a cell, and captures its column.
	cellReference = regexp.MustCompile(`([A-Z]\$?)\d+`)
)

// takeFormula records what the formula of the latest cell says about it.
func (s *scanner) takeFormula(c *cell, x *xmlCell) error {
	f := x.Formula
	c.isSum = s.isSum(f.Text, f.Shared)

	if s.results != nil {
		s.results.add(s.line, s.column, x)
	}

	if f.Type == "array" {
		return s.arrays.add(f.Range)
	}

	return nil
}

// isSum reports whether the latest cell's formula adds up its own column. Only the first of the cells that share
// a formula has its text.
func (s *scanner) isSum(formula, shared string) bool {
	if formula == "" {
		return s.sharedSums[shared]
	}

	if tableTotal.MatchString(formula) {
		return true
	}

	isInColumn := func(name string) bool {
		number, _, err := excelize.CellNameToCoordinates(name)
		return err == nil && number-1 == s.column
	}

	m := sumFormula.FindStringSubmatch(formula)
	if m == nil || !isInColumn(m[1]) || !isInColumn(m[2]) {
		return false
	}

	s.sharedSums[shared] = shared != ""

	return true
}

// results tells real results from placeholders in a workbook that asks to be recalculated. XlsxWriter saves 0 for each
// formula whose result it is not given, so a 0 counts only if the same formula has another number in another row.
type results struct {
	// hasReal has the families with a result that is not a placeholder.
	hasReal map[family]bool
	// zeros has the lines whose result is 0 or an empty text.
	zeros map[family][]int
}

// A family is the cells of a column whose formulas differ only in their row numbers.
type family struct {
	column int
	// formula is their text without those numbers, or the index of the formula that they share.
	formula string
	// isNumeric narrows it to the cells with a number as their result.
	isNumeric bool
}

func (r *results) add(line, column int, x *xmlCell) {
	formula := cmp.Or(x.Formula.Shared, cellReference.ReplaceAllString(x.Formula.Text, "$1"))
	all := family{column: column, formula: formula}
	numeric := family{column: column, formula: formula, isNumeric: true}

	switch {
	case x.isNumeric() && x.value() == "0":
		r.zeros[numeric] = append(r.zeros[numeric], line)
	case x.Inline == nil && x.value() == "":
		r.zeros[all] = append(r.zeros[all], line)
	case x.isNumeric():
		r.hasReal[numeric] = true
		r.hasReal[all] = true
	default:
		r.hasReal[all] = true
	}
}

// distrustZeros marks the placeholders in a grid as never calculated.
func (r *results) distrustZeros(g *grid) {
	for f, lines := range r.zeros {
		if r.hasReal[f] {
			continue
		}

		for _, line := range lines {
			g.find(line, f.column).kind = userfile.UncalculatedCell
		}
	}
}
