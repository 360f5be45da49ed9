package obligations

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// shortestAddress is the length from which a unit is a token's address, which no symbol can be compared with.
const shortestAddress = 32

// checkUnits returns an error unless a row's amount has the unit of all rows before it.
func (o *obligations) checkUnits(units []userfile.Unit, line int) error {
	if k := slices.IndexFunc(units, func(u userfile.Unit) bool { return u.Guess }); k >= 0 {
		o.noteGuess(units[k], line)
		units = units[:k]
	}

	scale := ""
	for _, u := range units {
		other := ""
		switch {
		case userfile.IsScale(u.Name):
			other, scale = scale, u.Name
			if strings.EqualFold(other, scale) {
				other = ""
			}
		case strings.Trim(u.Name, "0123456789") == "" && u.Name != o.table.TitleUnit():
			return fmt.Errorf("the column %s may be a part of the amount; join the two, or remove the column",
				userfile.Quote(u.Column))

		case len(u.Name) >= shortestAddress:
			o.token = cmp.Or(o.token, u.Name)
			if o.token != u.Name {
				other = o.token
			}
		default:
			other = o.addSpelling(u.Name)
		}

		if other != "" {
			return mixedUnits(u, other)
		}
	}

	if len(units) == 0 {
		o.bare = cmp.Or(o.bare, line)
	}
	if o.Rows == 0 {
		o.scale = scale
	}
	if !strings.EqualFold(scale, o.scale) {
		return mixedUnits(userfile.Unit{Name: scale}, o.scale)
	}
	return nil
}

// noteGuess keeps the first word that may be the list's unit, and warns once if another contradicts it.
func (o *obligations) noteGuess(u userfile.Unit, line int) {
	o.guess = cmp.Or(o.guess, u.Name)
	if !o.guessesDiffer && !userfile.SameUnit(o.guess, u.Name) {
		o.guessesDiffer = true
		o.warn("line %d has %s in the column %s, and an earlier one has %s; all count as one currency",
			line, userfile.Quote(u.Name), userfile.Quote(u.Column), userfile.Quote(o.guess))
	}
}

// addSpelling notes a name of the list's currency, or returns an earlier name that contradicts it.
func (o *obligations) addSpelling(name string) string {
	if slices.ContainsFunc(o.units, func(known string) bool { return strings.EqualFold(known, name) }) {
		return ""
	}
	for _, known := range o.units {
		if !userfile.SameUnit(known, name) {
			return known
		}
	}
	o.units = append(o.units, name)
	return ""
}

// mixedUnits returns the error for a unit that contradicts another. An empty name is a whole currency.
func mixedUnits(u userfile.Unit, other string) error {
	text := func(name string) string {
		if name == "" {
			return "whole units"
		}
		return userfile.Quote(name)
	}

	source := ""
	if u.Column != "" {
		source = " by the column " + userfile.Quote(u.Column)
	}
	return fmt.Errorf("the amount is in %s%s, and others are in %s; net each currency by itself",
		text(u.Name), source, text(other))
}

// debtLike matches a line with three cells or more, one of which is a number.
var debtLike = regexp.MustCompile(`^([^,;|\t#][^,;|\t]*[,;|\t]){2,}\p{Sc}?\d`)

// nameUnit sets the unit of the result, and warns of what may contradict it.
func (o *obligations) nameUnit() {
	o.Unit = strings.TrimSpace(append(o.units, o.token)[0] + " " + o.scale)
	if o.Unit != "" && o.bare > 0 {
		o.warn("line %d names no unit, and counts as %s", o.bare, userfile.Quote(o.Unit))
	}
	if o.Unit == "" && !o.guessesDiffer {
		o.Unit = o.guess
	}

	isOther := func(name string) bool {
		return !strings.EqualFold(name, o.scale) && (len(o.units) == 0 || !userfile.SameUnit(name, o.units[0]))
	}
	for _, r := range o.table.Remarks() {
		units := o.table.UnitsIn(r.Text)
		if debtLike.MatchString(r.Text) {
			o.warn("line %d stands above the header, and is not read as a debt", r.Line)
		} else if k := slices.IndexFunc(units, isOther); k >= 0 {
			o.warn("line %d is not read, and names %s", r.Line, userfile.Quote(units[k]))
		}
	}
}

func (o *obligations) warn(format string, args ...any) {
	o.Warnings = append(o.Warnings, fmt.Sprintf(format, args...))
}
