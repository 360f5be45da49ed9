package userfile

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// titleUnit returns what stands in the brackets of the amount's title. It is a guess unless a word is a unit.
func (t *Table) titleUnit(cell string) Unit {
	at := strings.IndexAny(cell, "([")
	if at <= 0 {
		return Unit{}
	}

	isSeparator := func(r rune) bool { return IsBlank(r) || strings.ContainsRune("()[]*:,;_", r) }
	words := slices.DeleteFunc(strings.FieldsFunc(cell[at:], isSeparator), func(word string) bool {
		return isAmong(" in net gross total due required incl. incl excl. excl vat tax ", word)
	})

	all := strings.Join(words, " ")
	if IsScale(all) || factor.MatchString(cell[at:]) {
		return Unit{Name: all, Column: cell}
	}

	hasCase := cell[:at] != strings.ToUpper(cell[:at])
	units := slices.DeleteFunc(words, func(word string) bool {
		isCode := hasCase && looksLikeCode(word)

		return !isCode && !t.isKnownUnit(word) && !isAddress(word) && !strings.ContainsFunc(word, isSign)
	})

	return Unit{Name: cmp.Or(strings.Join(units, " "), all), Column: cell, Guess: len(units) == 0}
}

func isSign(r rune) bool { return unicode.Is(unicode.Sc, r) }

// A role is what the title of a column that is not read says about its cells.
type role uint8

const (
	// unrelated columns, such as name or validator, are not a place for units.
	unrelated role = iota
	// hidden columns are those that the user has said to ignore.
	hidden
	// untitled columns count if a cell is a common code, a sign or a scale.
	untitled
	// measure columns, such as unit, count if a cell is a known unit.
	measure
	// contract columns count if a cell is an address.
	contract
	// secondUnit columns, such as "invoice currency", are like token columns unless the row has a unit elsewhere.
	secondUnit
	// token columns, such as asset, count if a cell is a known unit, a code or an address.
	token
	// unitOfAmount columns, such as currency, always count.
	unitOfAmount
)

// roleOf returns the role of a column with a title.
func roleOf(title string) role {
	const (
		certain = " currency ccy curr cur cents währung waehrung wkz devise moneda moeda "
		tokens  = " mint token asset coin symbol ticker denomination denom valuta "
	)

	words := strings.FieldsFunc(title, func(r rune) bool { return !unicode.IsLetter(r) })
	joined := strings.Join(words, "")
	has := func(list string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return isAmong(list, word) })
	}
	is := func(list string) bool {
		return slices.ContainsFunc([]string{"", "address", "symbol", "code", "mint"}, func(suffix string) bool {
			return isAmong(list, strings.TrimSuffix(joined, suffix))
		})
	}

	switch {
	case len(joined) <= 1 || isAmong(" column col field unnamed ", joined):
		return untitled
	case is(certain):
		return unitOfAmount
	case is(tokens):
		return token
	case is(" unit units einheit scale paidin payin payablein "):
		return measure
	case is(" contract "):
		return contract
	case has(certain+tokens) && !isAmong(" price rate balance account ", words[len(words)-1]):
		return secondUnit
	}

	return unrelated
}

// TitleUnit returns the unit in the title of the amount in the latest header, as in "Amount (EUR)", or "".
func (t *Table) TitleUnit() string {
	if t.unit.Guess {
		return ""
	}

	return t.currency(t.unit.Name)
}

// Units returns everything that the latest row and its header say about the unit of its amount, also
// in columns that are not read. The caller must check that each is the unit it means. Guesses come last.
// The slice is valid until the next call.
func (t *Table) Units(a Amount) []Unit {
	t.units = t.units[:0]
	if a.Unit != "" {
		t.units = append(t.units, Unit{Name: t.currency(a.Unit)})
	}

	for i, c := range t.columns {
		switch {
		case c.Amount && t.TitleUnit() != "":
			t.units = append(t.units, Unit{Name: t.TitleUnit(), Column: t.unit.Column})
		case c.Unit && t.cells[i] != "":
			t.units = append(t.units, Unit{Name: t.cells[i], Column: t.titles[t.at[i]]})
		}
	}

	t.addUnread(false, t.isUnitIn)

	if len(t.units) == 0 {
		t.addUnread(false, func(r role, cell string) bool { return r == secondUnit && t.isUnitIn(token, cell) })
	}

	if len(t.units) == 0 {
		t.addUnread(true, t.mayBeUnitIn)
	}

	if t.unit.Guess && t.unit.Name != "" {
		t.units = append(t.units, t.unit)
	}

	return t.units
}

// isUnitIn reports whether a cell is a unit, in a column that is a place for one.
func (t *Table) isUnitIn(r role, cell string) bool {
	switch r {
	case unitOfAmount:
		return true
	case token:
		return t.isKnownUnit(cell) || looksLikeCode(cell) || isAddress(cell)
	case measure:
		return t.isCurrency(cell) || (!isAmong(" k m ct ft mn miles raw dozens pounds ", cell) && t.isKnownUnit(cell))
	case untitled:
		return isScaleInText(cell) || t.IsCode(cell)
	case contract, secondUnit:
		return isAddress(cell) && !slices.Contains(t.cells, cell)
	default:
		return isAddress(cell) && slices.Contains(t.amountColumn().Tokens, cell)
	}
}

// IsCode reports whether a word is a currency as it is written in any place: a sign, or a code in capitals.
func (t *Table) IsCode(word string) bool {
	return t.isCurrency(word) && (word == strings.ToUpper(word) || slices.Contains(t.amountColumn().Tokens, word))
}

// mayBeUnitIn reports whether a cell looks like a unit, in a column that is not a place for one.
func (t *Table) mayBeUnitIn(r role, cell string) bool {
	if isDigit(cell[len(cell)-1]) && r != untitled { // Most cells are numbers, dates or references.
		return slices.Contains(t.amountColumn().Tokens, cell)
	}

	return t.IsCode(cell) || isScaleInText(cell) || (r == untitled && isAddress(cell) && !slices.Contains(t.cells, cell))
}

// addUnread adds the cells of the latest row that are not read, and count as its unit.
func (t *Table) addUnread(guess bool, counts func(r role, cell string) bool) {
	for k, cell := range t.rows.cells {
		if cell != "" && t.IsChecked(k) && counts(t.roles[k], cell) {
			title := cmp.Or(t.titles[k], "without a title")
			t.units = append(t.units, Unit{Name: t.currency(cell), Column: title, Guess: guess})
		}
	}
}
