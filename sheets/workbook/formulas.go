package workbook

import (
	"regexp"

	"github.com/xuri/excelize/v2"
)

var (
	// sumFormula matches a formula that adds up one range, and captures its first and last cell.
	sumFormula = regexp.MustCompile(`^=?(?:SUM\(|SUBTOTAL\((?:10)?9, ?)([$A-Z]+\d+):([$A-Z]+\d+)\)$`)
	// tableTotal matches the formula of a table's total row, such as SUBTOTAL(109,Bills[Amount]).
	tableTotal = regexp.MustCompile(`^=?SUBTOTAL\(109,[\pL\d_.]*\[[^\]]+\]\)$`)
)

// takeFormula records what the formula of the latest cell says about it.
func (s *scanner) takeFormula(c *cell, x *xmlCell) error {
	f := x.Formula
	c.isSum = s.isSum(f.Text, f.Shared)
	s.results.add(s.line, s.column, x)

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
