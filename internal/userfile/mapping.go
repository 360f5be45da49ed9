package userfile

import (
	"slices"
	"strings"
)

// A Mapping is what the user says about the columns of a table.
type Mapping struct {
	// Ignore has the titles of columns that are neither read nor checked.
	Ignore []string
}

// SameTitle reports whether the title that a user has typed names a column. Case does not matter, and a
// part in brackets may be left out.
func SameTitle(typed, cell string) bool {
	return strings.EqualFold(Trim(typed), cell) || (!strings.ContainsAny(typed, "([") && title(Trim(typed)) == title(cell))
}

// ignores reports whether the user has said to ignore the column with a title.
func (m *Mapping) ignores(cell string) bool {
	return slices.ContainsFunc(m.Ignore, func(typed string) bool { return SameTitle(typed, cell) })
}
