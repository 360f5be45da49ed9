package workbook

import (
	"cmp"
	"encoding/xml"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// results tells the real results of formulas from placeholders. XlsxWriter and Apache POI save zero for a formula
// that they have not calculated, and ask for recalculation. After such a request, a zero counts only if the same
// formula has another number in another row.
type results struct {
	// isRequested reports whether the workbook or the sheet asks to be recalculated.
	isRequested bool
	// hasChain reports whether a spreadsheet has saved the order in which it calculated the formulas. A request to
	// calculate every time survives that, so it then says nothing against the results.
	hasChain bool
	families map[familyKey]*family
}

// A familyKey is what the cells of a family share.
type familyKey struct {
	column int
	// formula is their text without row numbers, or the index of the formula that they share.
	formula string
}

// A family is the cells of a column whose formulas differ only in their row numbers.
type family struct {
	// zeros and blanks have the lines whose result is zero or an empty text.
	zeros, blanks []int
	// hasNumber and hasText report whether any other result is a number, or is not.
	hasNumber, hasText bool
	// isRequested reports whether one of the formulas asks to be recalculated.
	isRequested bool
}

// newResults reads the requests in a workbook's main part. The library cannot tell a missing calcId from 0.
func newResults(f *excelize.File, book string) (*results, error) {
	var settings struct {
		Calc struct {
			EngineID    string `xml:"calcId,attr"`
			IsCompleted bool   `xml:"calcCompleted,attr"`
			OnLoad      bool   `xml:"fullCalcOnLoad,attr"`
			EveryTime   bool   `xml:"forceFullCalc,attr"`
		} `xml:"calcPr"`
	}

	calc := &settings.Calc
	calc.IsCompleted = true

	if err := xml.Unmarshal(contentOf(f, book), &settings); err != nil {
		return nil, err
	}

	_, noChain := follow(f, book, func(r relationship) bool { return strings.HasSuffix(r.Type, "/calcChain") })
	r := &results{hasChain: noChain == nil, families: map[familyKey]*family{}}
	r.isRequested = calc.OnLoad || isZero(calc.EngineID) || !calc.IsCompleted || (calc.EveryTime && !r.hasChain)

	return r, nil
}

func isZero(text string) bool {
	value, err := strconv.ParseFloat(text, 64)

	return err == nil && value == 0
}

// isNonzeroFigure reports whether a text has a number other than zero, with any decimal mark and grouping.
func isNonzeroFigure(text string) bool {
	digits := strings.TrimPrefix(text, "-")

	return strings.Trim(digits, ".,0123456789") == "" && strings.ContainsAny(digits, "123456789")
}

func (r *results) add(line, column int, x *xmlCell) {
	key := familyKey{column: column, formula: cmp.Or(x.Formula.Shared, withoutRowNumbers(x.Formula.Text))}

	f := r.families[key]
	if f == nil {
		f = new(family)
		r.families[key] = f
	}

	f.isRequested = f.isRequested || (isTrue(x.Formula.EveryTime) && !r.hasChain)

	switch {
	case (x.isNumeric() || x.Type == "str") && isZero(x.value()):
		f.zeros = append(f.zeros, line)
	case x.Inline == nil && x.value() == "":
		f.blanks = append(f.blanks, line)
	case x.isNumeric(), x.Type == "str" && isNonzeroFigure(x.value()):
		f.hasNumber = true
	default:
		f.hasText = true
	}
}

// withoutRowNumbers returns B*$C$ for B2*$C$1.
func withoutRowNumbers(formula string) string {
	followsColumn := false

	return strings.Map(func(c rune) rune {
		if followsColumn && '0' <= c && c <= '9' {
			return -1
		}

		followsColumn = ('A' <= c && c <= 'Z') || (followsColumn && c == '$')

		return c
	}, formula)
}

// markPlaceholders marks them in a grid as never calculated.
func (r *results) markPlaceholders(g *grid) {
	for key, f := range r.families {
		if f.hasNumber || (!r.isRequested && !f.isRequested) {
			continue
		}

		lines := f.zeros
		if !f.hasText {
			lines = append(lines, f.blanks...)
		}

		for _, line := range lines {
			g.find(line, key.column).kind = userfile.UncalculatedCell
		}
	}
}
