package workbook

import (
	"bytes"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// A sheet is a table whose cells are separated by tabs.
type sheet struct {
	text bytes.Buffer
	*grid
	// from1904 reports whether dates count their days from 1904.
	from1904 bool
	// dates has the display of each stored and shown date so far, because most dates recur.
	dates map[[2]string]*userfile.Display
	// conditions are those by which the user selects rows.
	conditions []openitems.Condition
	// width is the most cells of a row so far. A workbook leaves out the empty ones at the end.
	width int
}

// readSheet reads each row twice, because the library gives either the stored values or the shown ones.
func readSheet(f *excelize.File, name string, conditions []openitems.Condition) (*sheet, error) {
	g, err := scan(f, name)
	if err != nil {
		return nil, damaged(err)
	}

	stored, err := f.Rows(name)
	if err != nil {
		return nil, damaged(err)
	}

	shown, err := f.Rows(name)
	if err != nil {
		return nil, damaged(err)
	}

	isVisible, _ := f.GetSheetVisible(name) // The sheet exists.
	s := &sheet{
		grid: g, conditions: conditions, dates: map[[2]string]*userfile.Display{},
		from1904: f.WorkBook.WorkbookPr != nil && f.WorkBook.WorkbookPr.Date1904,
	}

	for line := 1; stored.Next() && shown.Next(); line++ {
		if !isVisible {
			s.hiddenRows[line] = true
		}

		values, err := stored.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, damaged(err)
		}

		texts, err := shown.Columns()
		if err != nil {
			return nil, damaged(err)
		}

		if err := s.addRow(s.takeRow(line, values, texts)); err != nil {
			return nil, err
		}
	}

	if err := stored.Error(); err != nil {
		return nil, damaged(err)
	}

	return s, nil
}

// takeRow returns the texts of a row's cells, and adds to the grid how they are shown.
func (s *sheet) takeRow(line int, values, shown []string) []string {
	texts := make([]string, len(values))
	shown = slices.Concat(shown, make([]string, max(len(values)-len(shown), 0)))
	uncalculated := -1

	for i := range s.rows[line] {
		c := &s.rows[line][i]
		k := int(c.column)
		m := s.merges.at(line, k)

		if k >= len(values) || (m != nil && (m.Top != line || m.Left != k)) { // A merge can cover an old value.
			continue
		}

		texts[k] = strings.ReplaceAll(strings.ReplaceAll(cellText(values[k], shown[k]), "\r", ""), "\n", " ")
		if m != nil {
			m.Text = userfile.Trim(texts[k])
		}

		switch {
		case c.kind == userfile.NumberCell && c.format == fixedFormat:
			c.display = numberDisplay(texts[k], userfile.Trim(shown[k]))
			s.keepSpellings(line, k, texts[k], userfile.Trim(shown[k]))
		case c.kind == userfile.DateCell:
			c.display = s.date(values[k], userfile.Trim(shown[k]))
			s.keepSpellings(line, k, texts[k], c.display.Shown, c.display.Plain)
		case c.kind == userfile.UncalculatedCell:
			uncalculated = k
		}
	}

	if uncalculated >= 0 && strings.Join(texts, "") == "" {
		texts[uncalculated] = "=…" // Otherwise a row of formulas would pass for an empty one.
	}

	return texts
}

// keepSpellings records the spellings of a cell if a condition names one of them.
func (s *sheet) keepSpellings(line, column int, spellings ...string) {
	spellings = slices.DeleteFunc(spellings, func(text string) bool { return text == "" })

	for _, c := range s.conditions {
		if slices.ContainsFunc(spellings, func(text string) bool { return strings.EqualFold(text, c.Value) }) {
			s.spellings[[2]int{line, column}] = slices.Clone(spellings)
		}
	}
}

func (s *sheet) date(stored, shown string) *userfile.Display {
	key := [2]string{stored, shown}
	if s.dates[key] == nil {
		s.dates[key] = dateDisplay(stored, shown, s.from1904)
	}

	return s.dates[key]
}

func (s *sheet) addRow(values []string) error {
	s.width = max(s.width, len(values))

	for k, cell := range values {
		if strings.ContainsAny(cell, "\"\t") {
			cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}

		if k > 0 {
			s.text.WriteByte('\t')
		}

		s.text.WriteString(cell)

		if s.text.Len() > maxBytes {
			return fmt.Errorf("as text, %w", userfile.TooLarge(maxBytes))
		}
	}

	if len(values) > 0 {
		s.text.WriteString(strings.Repeat("\t", s.width-len(values)))
	}

	s.text.WriteByte('\n')

	return nil
}

var (
	// notAnAmount matches a number that is shown as a date, a time, a share or a truth value.
	notAnAmount = regexp.MustCompile(`\d[-/:年月]\d|\d\.\d\d?\.|%|^(TRUE|FALSE)$|` +
		`\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)`)
	// serial matches a whole number that is shown with a prefix or with zeros, as INV-0042 is.
	serial   = regexp.MustCompile(`^(?:\pL+[-/#]?)?0*(\d+)$`)
	exponent = regexp.MustCompile(`\d[eE][-+]\d`)
	// almostCents matches a number whose binary error shows within 15 digits, as in 57.6999999999999.
	almostCents = regexp.MustCompile(`^-?\d+\.\d\d(0{7}|9{7})\d{1,6}$`)
)

// cellText returns what a cell means. A number counts as it is stored, because its format may round it or
// drop its sign. It keeps the currency that the format shows.
func cellText(stored, shown string) string {
	if userfile.Trim(shown) == stored && !almostCents.MatchString(stored) {
		return stored
	}

	value, err := strconv.ParseFloat(stored, 64)
	if err != nil {
		return stored
	}

	if m := serial.FindStringSubmatch(shown); (m != nil && m[1] == stored) || notAnAmount.MatchString(shown) {
		return shown
	}

	unit := strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.Is(unicode.Sc, c) {
			return c
		}

		return -1
	}, exponent.ReplaceAllString(shown, ""))

	return strings.TrimSpace(decimal(stored, value) + " " + unit)
}

// noise is what a difference such as 1000.1-1000 may be off by. It is half of SOL's base unit.
const noise = 5e-10

// decimal returns a stored number without the error of binary fractions: 57.7 for 57.699999999999996.
func decimal(stored string, value float64) string {
	// digits is how many a spreadsheet keeps. A longer whole number stays as it is stored.
	const digits = 15

	if math.Abs(value) >= math.Pow10(digits) {
		return stored
	}

	value, _ = strconv.ParseFloat(strconv.FormatFloat(value, 'g', digits, 64), 64) // It was just formatted.
	if cents := math.Round(value*100) / 100; math.Abs(value-cents) < noise && len(stored) >= digits {
		value = cents
	}

	if value == 0 { // It may have a sign.
		return "0"
	}

	return strconv.FormatFloat(value, 'f', -1, 64)
}
