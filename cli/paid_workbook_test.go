package cli

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// writeWorkbook saves the lines of an export as a workbook, with numbers as inexact as a formula leaves them.
func (n *payingNetwork) writeWorkbook(name string, lines []string) string {
	separator := lines[0][strings.IndexAny(lines[0], ",;"):][:1]
	f := excelize.NewFile()

	for k, line := range lines {
		var row []any

		for cell := range strings.SplitSeq(line, separator) {
			if number, err := strconv.ParseFloat(strings.ReplaceAll(cell, ",", "."), 64); err == nil {
				row = append(row, number*(1-1e-16))
			} else {
				row = append(row, cell)
			}
		}

		n.good(f.SetSheetRow("Sheet1", fmt.Sprint("A", k+1), &row))
	}

	path := filepath.Join(n.dir, name)
	n.good(f.SaveAs(path))

	return path
}
