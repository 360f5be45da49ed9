package workbook

import (
	"math"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

var (
	// literals matches the parts of a format that stand for no digit and no part of a date. [h] is a duration.
	literals = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*[^\]hms][^\]]*\]`)
	// condition matches the start of a condition in a format, such as [<100].
	condition = regexp.MustCompile(`\[[<>=]`)
	// shownNegative matches a number that is shown with a minus or in brackets. 12.- is twelve.
	shownNegative = regexp.MustCompile(`^[\p{Sc} ]*[-−(]|\d-$`)
	// shownNumber matches the digits of a formatted number, and captures its decimal places.
	shownNumber = regexp.MustCompile(`\d[\d, ']*(?:\.(\d+))?|\.(\d+)`)
)

// A formatKind tells how a format shows a number.
type formatKind uint8

const (
	// generalFormat shows as many digits as fit the column, so it defines no rounding.
	generalFormat formatKind = iota
	fixedFormat
	dateFormat
)

// formatKinds returns the kind of each style's format, by the index of the style.
func formatKinds(f *excelize.File) map[int]formatKind {
	if f.Styles.CellXfs == nil {
		return nil
	}

	byID := map[int]formatKind{}

	// These are the ids of the built-in formats, with the East Asian and the Thai ones.
	for kind, ranges := range map[formatKind][][2]int{
		fixedFormat: {{1, 13}, {37, 44}, {48, 48}, {59, 70}},
		dateFormat:  {{14, 22}, {27, 36}, {45, 47}, {50, 58}, {71, 81}},
	} {
		for _, ids := range ranges {
			for id := ids[0]; id <= ids[1]; id++ {
				byID[id] = kind
			}
		}
	}

	if f.Styles.NumFmts != nil {
		for _, format := range f.Styles.NumFmts.NumFmt {
			byID[format.NumFmtID] = kindOfFormat(format.FormatCode)
		}
	}

	byStyle := map[int]formatKind{}

	for k, style := range f.Styles.CellXfs.Xf {
		if style.NumFmtID != nil {
			byStyle[k] = byID[*style.NumFmtID]
		}
	}

	return byStyle
}

// struckStyles has the indexes of the styles whose font strikes a cell through.
func struckStyles(f *excelize.File) map[int]bool {
	if f.Styles.CellXfs == nil || f.Styles.Fonts == nil {
		return nil
	}

	byFont := map[int]bool{}
	for k, font := range f.Styles.Fonts.Font {
		byFont[k] = font.Strike != nil && (font.Strike.Val == nil || *font.Strike.Val)
	}

	byStyle := map[int]bool{}
	for k, style := range f.Styles.CellXfs.Xf {
		byStyle[k] = style.FontID != nil && byFont[*style.FontID]
	}

	return byStyle
}

// kindOfFormat returns how a format shows a positive number. That is its first section, unless it has conditions.
func kindOfFormat(code string) formatKind {
	sections := strings.Split(literals.ReplaceAllString(strings.ToLower(code), ""), ";")
	first := sections[0]

	switch {
	case isDateSection(first), condition.MatchString(code) && slices.ContainsFunc(sections, isDateSection):
		return dateFormat
	case strings.Contains(first, "general"), first == "standard", first == "@":
		return generalFormat
	}

	return fixedFormat
}

// isDateSection reports whether a section of a format, without its literals, shows a date or a time.
func isDateSection(code string) bool {
	switch {
	case code == "", code == "standard", strings.Contains(code, "general"):
		return false
	case strings.ContainsAny(code, "0#?"): // The letters of 0.00 USD are not those of a date.
		return strings.Contains(code, "ss.0")
	}

	isEraYear := strings.Trim(code, "eb") == ""

	return isEraYear || strings.ContainsAny(code, "dmyhs")
}

// dateDisplay returns the display of a date. A time of day has no plain form.
func dateDisplay(stored, shown string, from1904 bool) *userfile.Display {
	d := &userfile.Display{Shown: shown}

	days, err := strconv.ParseFloat(stored, 64)
	if err != nil { // It is stored as ISO 8601.
		d.Plain, _, _ = strings.Cut(stored, "T")
	} else if date, err := excelize.ExcelDateToTime(days, from1904); err == nil && days >= 1 {
		d.Plain = date.Format(time.DateOnly)
	}

	return d
}

// numberDisplay returns the display of a number whose format hides or changes its digits, or else nil.
// text is the result of cellText.
func numberDisplay(text, shown string) *userfile.Display {
	number, unit, _ := strings.Cut(text, " ")

	value, err := strconv.ParseFloat(number, 64)
	if err != nil || value == 0 || text == shown {
		return nil
	}

	m := shownNumber.FindStringSubmatch(shown)
	if m == nil || (value > 0 && shownNegative.MatchString(shown)) {
		return &userfile.Display{Shown: shown}
	}

	digits := strings.Join(strings.FieldsFunc(m[0], func(c rune) bool { return strings.ContainsRune(", '", c) }), "")
	seen, _ := strconv.ParseFloat(digits, 64) // The pattern has matched a number.
	places := len(m[1]) + len(m[2])

	switch difference := math.Abs(seen - math.Abs(value)); {
	case difference < noise:
		return nil
	case difference >= math.Pow10(-places) || exponent.MatchString(shown): // It is scaled, as to thousands.
		return &userfile.Display{Shown: shown}
	}

	// Spreadsheets round the decimal number, and a half away from zero: 1.005 is shown as 1.01.
	exact, ok := new(big.Rat).SetString(number)
	if !ok {
		return nil
	}

	rounded := strings.TrimSpace(exact.FloatString(places) + " " + unit)

	return &userfile.Display{Shown: rounded, Plain: rounded}
}
