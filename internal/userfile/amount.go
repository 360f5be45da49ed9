package userfile

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"
)

// MaxPlaces is the most decimal places of an amount, and of a mint.
const MaxPlaces = 18

// An Amount is the exact value Digits / 10^Places.
type Amount struct {
	Digits uint64
	Places int
	// Unit is the currency or symbol that stands beside the number, such as € or USDC, or empty.
	// The caller must check that it is the expected one.
	Unit string
}

// errTooMuch means that an amount has more than 64 bits.
var errTooMuch = errors.New("is more than 18446744073709551615, or has too many digits")

// A PlacesError means that an amount has more decimal places than this.
type PlacesError int

// Error implements error.
func (e PlacesError) Error() string {
	return fmt.Sprintf("the amount has more than %d decimal places", int(e))
}

// BaseUnits returns the amount in units of 10^-decimals. It never rounds.
func (a Amount) BaseUnits(decimals int) (uint64, error) {
	n := a.Digits
	for places := a.Places; places != decimals; {
		var lost uint64
		if places > decimals {
			if n, lost, places = n/10, n%10, places-1; lost != 0 {
				return 0, PlacesError(decimals)
			}
			continue
		}

		if lost, n = bits.Mul64(n, 10); lost != 0 {
			return 0, errors.New("the amount is more than 18446744073709551615 base units")
		}
		places++
	}
	return n, nil
}

// Amount reads a cell of a row as an amount that is not negative. The error is an [*Error].
//
// The decimal mark is a point or a comma, the same in the whole file, and thousands may be
// grouped. 1,234 and 1.234 are read as the file's other amounts suggest. If those do not tell, they
// are refused, except that 1.234 has a decimal point in a file that is separated by commas.
func (t *Table) Amount(row Row, column int) (Amount, error) {
	return t.amountIn(row.Cells[column], row, column)
}

// SignedAmount is [Table.Amount] for a cell that may be negative, as -5, 5- and (5) are.
func (t *Table) SignedAmount(row Row, column int) (_ Amount, negative bool, _ error) {
	text, negative := cutSign(row.Cells[column])
	a, err := t.amountIn(text, row, column)
	return a, negative, err
}

// Peek reads any cell as [Table.SignedAmount] would, but learns no decimal mark from it.
func (t *Table) Peek(cell string) (_ Amount, negative bool, _ error) {
	text, negative := cutSign(cell)
	if t.mapping.IsWorkbook {
		a, err := t.workbookAmount(text)
		return a, negative, err
	}

	mark := t.mark
	a, err := t.amount(text, t.markLine)
	t.mark = mark
	return a, negative, err
}

// ParseAmount reads an amount that stands alone. It refuses 1,234 and 1.234, which can mean two things.
func ParseAmount(text string) (_ Amount, negative bool, _ error) {
	return (&Table{rows: new(rowReader)}).Peek(text)
}

// cutSign returns a cell without its minus sign or its brackets, and reports whether it had them.
func cutSign(cell string) (string, bool) {
	if cell == "" || (isDigit(cell[0]) && isDigit(cell[len(cell)-1])) {
		return cell, false
	}

	first := strings.IndexAny(cell, "0123456789")
	last := strings.LastIndexAny(cell, "0123456789")
	if from, to := strings.Index(cell, "("), strings.Index(cell, ")"); 0 <= from && from < first && last < to {
		return Trim(cell[:from] + cell[from+1:to] + cell[to+1:]), true
	}

	at := strings.IndexAny(cell, "-−–")
	if at < 0 || first < 0 || (first < at && at < last) || (at > last && strings.ContainsAny(cell[last:at], ".,")) {
		return cell, false // 12,- is twelve.
	}
	_, size := utf8.DecodeRuneInString(cell[at:])
	return Trim(cell[:at] + cell[at+size:]), true
}

// amountIn reads the text of a row's amount.
func (t *Table) amountIn(text string, row Row, column int) (a Amount, err error) {
	if t.isStoredNumber(row, column) {
		a, err = t.workbookAmount(text)
	} else {
		a, err = t.amount(text, row.Line)
	}
	if err != nil {
		t.ambiguous = t.ambiguous || errors.Is(err, errAmbiguous)
		problem := fmt.Sprintf("%s %s %v", t.columns[column].Names[0], Quote(row.Cells[column]), err)
		return Amount{}, &Error{Line: row.Line, Problem: problem}
	}
	return a, nil
}

// errAmbiguous means that the mark in an amount can be a decimal one, or can group thousands.
var errAmbiguous = errors.New("can mean two things")

// HasAmbiguousAmounts reports whether the start of the file or a row so far has an amount such as 1,234 that the
// others do not explain.
func (t *Table) HasAmbiguousAmounts() bool { return t.ambiguous }

// errNotAmount means that a cell is not a number in any notation.
var errNotAmount = errors.New("is not a number such as 1200 or 12.50")

// amount reads the amount in a line of the table.
func (t *Table) amount(cell string, line int) (Amount, error) {
	if !strings.ContainsAny(cell, ".,") { // A failed attempt allocates.
		if n, err := strconv.ParseUint(cell, 10, 64); err == nil {
			return Amount{Digits: n}, nil
		}
	}
	number, unit, err := cutUnit(cell)
	if err != nil {
		return Amount{}, err
	}

	number, exponent, scientific := strings.Cut(strings.ToLower(number), "e")
	mark, certain := decimalMark(number, scientific)
	switch {
	case certain && t.mark != 0 && t.mark != mark:
		return Amount{}, fmt.Errorf("does not have the decimal mark %q of line %d; use one notation", t.mark, t.markLine)
	case certain:
	case t.mark != 0:
		mark = t.mark
	case mark == ',' || mark == '.' && t.rows.separator != ',':
		whole, rest, _ := strings.Cut(number, string(mark))
		return Amount{}, fmt.Errorf("%w; write %s or %s0", errAmbiguous, whole+rest, number)
	default:
		mark = '.'
	}

	whole, fraction, _ := strings.Cut(number, string(mark))
	a, err := assemble(whole, fraction, exponent, scientific)
	if err == nil && certain && t.mark == 0 {
		t.mark, t.markLine = mark, line
	}
	a.Unit = unit
	return a, err
}

// cutUnit separates a number from the currency before or behind it.
func cutUnit(cell string) (number, unit string, err error) {
	if cell != "" && isDigit(cell[0]) && isDigit(cell[len(cell)-1]) {
		return cell, "", nil
	}

	cell = strings.TrimPrefix(width.Fold.String(cell), "+")
	isNumber := func(r rune) bool { return '0' <= r && r <= '9' }
	from, to := strings.IndexFunc(cell, isNumber), strings.LastIndexFunc(cell, isNumber)+1
	if from < 0 {
		return "", "", errNotAmount
	}
	if from > 0 && (cell[from-1] == '.' || cell[from-1] == ',') {
		if before := cell[:from-1]; strings.ContainsFunc(before, unicode.IsLetter) { // Fr.50
			return "", "", errNotAmount
		}
		from--
	}

	before, after := Trim(cell[:from]), Trim(cell[to:])
	switch unit = before + after; {
	case strings.HasPrefix(after, ",") || strings.HasPrefix(after, "."):
		return "", "", errNotAmount
	case strings.ContainsAny(unit, "-−–("):
		return "", "", errors.New("is negative")
	case before != "" && after != "", unit != "" && !isUnit(unit):
		return "", "", errNotAmount
	}
	return cell[from:to], unit, nil
}

// isUnit reports whether a text names a currency, and not a factor as in 5k or 2 Mio.
func isUnit(s string) bool {
	capitals, signs := 0, 0
	for _, r := range s {
		switch {
		case unicode.Is(unicode.Sc, r):
			signs++
		case unicode.IsUpper(r):
			capitals++
		case !unicode.IsLetter(r):
			return false
		}
	}

	if signs > 0 {
		prefix := strings.TrimRightFunc(s, func(r rune) bool { return unicode.Is(unicode.Sc, r) })
		return signs == 1 && (prefix == "" || slices.Contains([]string{"US$", "R$", "A$", "C$", "CA$", "HK$"}, s))
	}
	return capitals >= 3 && !slices.Contains([]string{"MIO", "MRD", "MLN", "BLN", "TSD"}, s) ||
		slices.Contains([]string{"kr", "zł", "Kč", "Ft", "円", "元"}, s)
}

// decimalMark returns the decimal mark of a number, and whether the number proves it. The mark is
// 0 if there is neither a point nor a comma.
func decimalMark(number string, scientific bool) (mark byte, certain bool) {
	last := strings.LastIndexAny(number, ".,")
	if last < 0 {
		return 0, false
	}

	mark = number[last]
	whole, fraction := number[:last], number[last+1:]
	if strings.IndexByte(whole, mark) >= 0 { // It groups thousands, so the other one is the mark.
		return '.' + ',' - mark, true
	}
	return mark, scientific || len(fraction) != 3 || whole == "" || len(whole) > 3 || whole[0] == '0'
}

// assemble returns the amount with the given parts.
func assemble(whole, fraction, exponent string, scientific bool) (Amount, error) {
	whole, ok := ungroup(whole)
	if !ok || strings.Trim(fraction, "0123456789") != "" {
		return Amount{}, errNotAmount
	}

	digits, places := whole+fraction, len(fraction)
	if scientific {
		// From 12 digits on, a spreadsheet saves a number in this notation, and rounds it.
		const exact = 10
		n, err := strconv.ParseInt(exponent, 10, 8)
		if err != nil {
			return Amount{}, errNotAmount
		}
		if places -= int(n); places < 0 && n > exact {
			return Amount{}, errors.New("may have been rounded by a spreadsheet; format the column as a number")
		}
		digits, places = digits+strings.Repeat("0", max(-places, 0)), max(places, 0)
	}

	for {
		n, err := strconv.ParseUint("0"+digits, 10, 64)
		switch {
		case err == nil && places <= MaxPlaces:
			return Amount{Digits: n, Places: places}, nil
		case places > 0 && strings.HasSuffix(digits, "0"):
			digits, places = digits[:len(digits)-1], places-1
		case err == nil:
			return Amount{}, fmt.Errorf("has more than %d decimal places", MaxPlaces)
		default:
			return Amount{}, errTooMuch
		}
	}
}

// ungroup returns the digits of a whole number whose thousands may be grouped, and reports whether
// the groups are regular. India has groups of two before the last one.
func ungroup(whole string) (string, bool) {
	at := strings.IndexFunc(whole, func(r rune) bool { return r < '0' || r > '9' })
	if at < 0 {
		return whole, true
	}
	separator := []rune(whole[at:])[0]
	if !unicode.IsSpace(separator) && !strings.ContainsRune(".,'’", separator) || at == 0 || at > 3 || whole[0] == '0' {
		return "", false
	}

	groups := strings.Split(whole, string(separator))
	for i, g := range groups[1:] {
		if len(g) != 3 && (len(g) != 2 || separator != ',' || i == len(groups)-2) {
			return "", false
		}
	}
	digits := strings.Join(groups, "")
	return digits, strings.Trim(digits, "0123456789") == ""
}
