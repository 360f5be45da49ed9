package userfile

import (
	"regexp"
	"slices"
)

var (
	// valuePattern matches a figure without letters, and a spreadsheet's error such as #N/A.
	valuePattern = regexp.MustCompile(`^(\PL*\d\PL*|#(N/A|[A-Z/0]+[!?]))$`)
	// statusPattern matches the squeezed title of a column with words such as "Open".
	statusPattern = regexp.MustCompile(`(status|state|stage|zustand|statut|estado|stato|paid)$`)
)

// readLaterHeader is readHeader for a row that may be data.
func (t *Table) readLaterHeader(cells []string) (bool, error) {
	if t.isData(cells) {
		return false, nil
	}

	return t.readHeader(cells)
}

// isData reports whether a row fits the latest header, although words in it, such as the type "Vendor" and the status
// "Open", can be titles.
func (t *Table) isData(cells []string) bool {
	hasTitle := func(at int) bool { return t.isTitle(cellOrEmpty(cells, at)) }
	if slices.ContainsFunc(t.at[:t.required()], hasTitle) {
		return false
	}

	isStatus := func(at int) bool { return statusPattern.MatchString(Squeeze(cellOrEmpty(t.titles, at))) }

	return valuePattern.MatchString(cellOrEmpty(cells, t.amountAt())) ||
		slices.ContainsFunc(t.mapping.candidates(t.amountColumn(), cells), isStatus)
}

// isTitle reports whether a cell could be the title of a required column.
func (t *Table) isTitle(cell string) bool {
	return cell != "" && slices.ContainsFunc(t.columns[:t.required()], func(c Column) bool {
		return len(t.mapping.candidates(c, []string{cell})) > 0
	})
}

func cellOrEmpty(cells []string, at int) string {
	if at < 0 || at >= len(cells) {
		return ""
	}

	return cells[at]
}
