package userfile

import (
	"slices"
	"strings"
	"unicode"
)

// A Mapping is what the user says about the columns of a table.
type Mapping struct {
	// Ignore has the titles of columns that are neither read nor checked.
	Ignore []string
	// Columns are titles to read instead of the usual ones. The first that fits a header wins.
	Columns []Choice
	// Currencies has pairs of a currency and the unit that it stands for.
	Currencies [][2]string
	// DecimalMark is that of the amounts if those at the start of the file do not show one, or 0.
	DecimalMark byte
	// IsWorkbook means that the text was made of a workbook: tabs separate its cells, and numbers have a point.
	IsWorkbook bool
	// Cells describes the cells of that workbook, or is nil.
	Cells Sheet
}

// A Choice gives the title of the column with a name. Negate means that its amounts have the opposite sign.
type Choice struct {
	Name, Title string
	Negate      bool
}

// Squeeze returns the letters and digits of a title in lower case, without a part in brackets.
func Squeeze(cell string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}

		return -1
	}, title(cell))
}

// SameTitle reports whether the title that a user has typed names a column. Case does not matter, and a
// part in brackets may be left out.
func SameTitle(typed, cell string) bool {
	typed = Trim(typed)

	return strings.EqualFold(typed, cell) || (!strings.ContainsAny(typed, "([") && title(typed) == title(cell))
}

// ignores reports whether the user has said to ignore the column with a title.
func (m *Mapping) ignores(cell string) bool {
	return slices.ContainsFunc(m.Ignore, func(typed string) bool { return SameTitle(typed, cell) })
}

// chosen returns the index of the cell that the user has chosen for a column, or -1.
func (m *Mapping) chosen(c Column, cells []string) int {
	for _, choice := range m.Columns {
		if !slices.Contains(c.Names, choice.Name) {
			continue
		}

		at := slices.IndexFunc(cells, func(cell string) bool { return strings.EqualFold(choice.Title, cell) })
		if at < 0 {
			at = slices.IndexFunc(cells, func(cell string) bool { return SameTitle(choice.Title, cell) })
		}

		if at >= 0 {
			return at
		}
	}

	return -1
}

// isFree reports whether the user has said nothing about the column with a title.
func (m *Mapping) isFree(cell string) bool {
	return !m.ignores(cell) && !slices.ContainsFunc(m.Columns, func(c Choice) bool { return SameTitle(c.Title, cell) })
}

// candidates returns the indexes of the cells of a row that can be the title of a column.
func (m *Mapping) candidates(c Column, cells []string) (found []int) {
	if at := m.chosen(c, cells); at >= 0 {
		return []int{at}
	}

	for k, cell := range cells {
		switch rank := slices.Index(c.Names, title(cell)); {
		case rank < 0 || !m.isFree(cell):
		case len(found) > 0 && rank == 0 && title(cells[found[0]]) != c.Names[0]:
			found = []int{k}
		case len(found) == 0 || rank == 0 || title(cells[found[0]]) != c.Names[0]:
			found = append(found, k)
		}
	}

	if len(found) > 0 || len(c.Others) == 0 {
		return found
	}

	best := len(c.Others)

	for k, cell := range cells {
		switch rank := slices.Index(c.Others, Squeeze(cell)); {
		case rank < 0 || rank > best || !m.isFree(cell):
		case rank < best:
			best = rank
			found = []int{k}
		default:
			found = append(found, k)
		}
	}

	return found
}

// currency returns the unit that the user has put in the place of a currency, or else the currency.
func (t *Table) currency(name string) string {
	for _, pair := range t.mapping.Currencies {
		isSame := SameUnit(pair[0], name) && !slices.Contains(t.amountColumn().Tokens, name)
		if isSame || strings.EqualFold(pair[0], name) {
			return pair[1]
		}
	}

	return name
}

// Header returns the titles of the latest header, or nil.
func (t *Table) Header() []string { return t.titles }

// HeaderLine returns the line of the latest header, or 0.
func (t *Table) HeaderLine() int { return t.latest }

// Cells returns all cells of the latest row, as the file has them.
func (t *Table) Cells() []string { return t.rows.cells }

// IsUnread reports whether the cell of a row with an index is neither read nor ignored by the user.
func (t *Table) IsUnread(k int) bool {
	return k < len(t.roles) && t.roles[k] != hidden && !slices.Contains(t.at, k)
}

// IsChecked reports whether the cell of a row with an index can say something about the amount. Beside the unread
// cells, that is one after the amount which is read only for its position, because its title means something else.
func (t *Table) IsChecked(k int) bool {
	column := slices.Index(t.at, k)
	if column < 0 || t.latest != t.positional || t.latest == 0 {
		return t.IsUnread(k)
	}

	return k > t.amountAt() && t.roles[k] != hidden && !slices.Contains(t.columns[column].Names, title(t.titles[k]))
}
