package workbook

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/openitems"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A result is what a list of bills leads to: its debts and warnings, or why it stops.
type result struct{ debts, warnings, stop string }

// readBills reads a company's bills as a plan does, with the flags of a mapping file.
func readBills(tb testing.TB, file []byte, mapping string) result {
	tb.Helper()

	var rules openitems.Rules

	must(tb, rules.Load([]byte("--debtor Firm\n"+mapping)))

	options, err := rules.For("bills")
	must(tb, err)

	in, err := Open(bytes.NewReader(file), &options[0])
	if err != nil {
		return result{stop: err.Error()}
	}

	list, err := openitems.NewDebts(in, options[0], nil,
		userfile.Column{Names: []string{"reference"}, Optional: true, ByTitle: true})
	if err != nil {
		return result{stop: err.Error()}
	}

	return drain(list)
}

func drain(list *openitems.Debts) (r result) {
	var debts, warnings []string

	for {
		item, err := list.Next()
		if errors.Is(err, io.EOF) {
			break
		}

		base, tooFine := item.Amount.BaseUnits(6)
		if err = cmp.Or(err, item.BadAmount, item.Explain(tooFine)); err != nil {
			return result{stop: err.Error()}
		}

		debt := fmt.Sprint(item.Cells[openitems.Creditor], " ", float64(base)/1e6, " ", item.Reference)
		debts = append(debts, strings.TrimSpace(debt))
		warnings = append(warnings, item.Guess)
		r.stop = cmp.Or(r.stop, item.Doubt)
	}

	for _, late := range list.Late {
		r.stop = cmp.Or(r.stop, late.Doubt)
	}

	r.debts = strings.Join(debts, ", ")
	r.warnings = strings.Join(warnings, "")

	return r
}

// sketch returns a workbook. Its rows are separated by " / ", and its cells by "|". A row that begins with "~" is
// hidden. A cell is a number, an error, a text (after an apostrophe if need be) or =FORMULA→RESULT, and may end with
// @FORMAT. Each extra is a merged range, the letter of a hidden column, or "recalculate". An array formula is
// written as in "=X1:X2 fills C2:C3".
func sketch(tb testing.TB, rows, extras string) []byte {
	tb.Helper()

	f := excelize.NewFile()

	var data, columns, merges string

	for row := range strings.SplitSeq(rows, " / ") {
		row, isHidden := strings.CutPrefix(row, "~")
		data += fmt.Sprintf(`<row r="%d" hidden="%t">`, strings.Count(data, "<row")+1, isHidden)

		for text := range strings.SplitSeq(row, "|") {
			data += sketchCell(tb, f, text)
		}

		data += "</row>"
	}

	for extra := range strings.FieldsSeq(extras) {
		switch {
		case extra == "recalculate":
			must(tb, f.SetCalcProps(&excelize.CalcPropsOptions{FullCalcOnLoad: new(true)}))
		case len(extra) == 1:
			columns += fmt.Sprintf(`<col min="%d" max="%[1]d" hidden="1"/>`, extra[0]-'A'+1)
		default:
			merges += `<mergeCell ref="` + extra + `"/>`
		}
	}

	return replaceSheet(tb, f, "<worksheet><cols>"+columns+"</cols><sheetData>"+data+"</sheetData><mergeCells>"+
		merges+"</mergeCells></worksheet>")
}

func sketchCell(tb testing.TB, f *excelize.File, text string) string {
	tb.Helper()

	text, format, _ := strings.Cut(text, "@")
	style, err := f.NewStyle(&excelize.Style{CustomNumFmt: new(cmp.Or(format, "General"))})
	must(tb, err)

	formula := ""
	if strings.HasPrefix(text, "=") {
		formula, text, _ = strings.Cut(text[1:], "→")
		attributes := ""

		if array, cells, isArray := strings.Cut(formula, " fills "); isArray {
			formula = array
			attributes = ` t="array" ref="` + cells + `"`
		}

		formula = "<f" + attributes + ">" + formula + "</f>"
	}

	kind := "str"
	if _, err := strconv.ParseFloat(text, 64); err == nil || text == "" {
		kind = "n"
	} else if text[0] == '#' {
		kind = "e"
	}

	return fmt.Sprintf(`<c t="%s" s="%d">%s<v>%s</v></c>`, kind, style, formula, strings.TrimPrefix(text, "'"))
}

// wantSketches checks cases of rows, extras, flags and outcome. The outcome is "stop: " and a part of the reason, or
// the debts, which may be followed by " warns: " and a part of the warning.
func wantSketches(t *testing.T, cases [][4]string) {
	t.Helper()

	for _, c := range cases {
		got := readBills(t, sketch(t, "Vendor|"+c[0], c[1]), c[2])
		debts, warning, warns := strings.Cut(c[3], " warns: ")
		isRight := got.stop == "" && got.debts == debts && warns == (got.warnings != "") &&
			strings.Contains(got.warnings, warning)

		if reason, stops := strings.CutPrefix(c[3], "stop: "); stops {
			isRight = strings.Contains(got.stop, reason)
		}

		if !isRight {
			t.Errorf("%q: got %+v, want %s", c[:3], got, c[3])
		}
	}
}

func TestADateIsNotAFigure(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount / A|46154@d.m", "", "", `stop: cell B2 shows "12.5", but holds a date`},
		{"Amount / A|46154@yyyy", "", "--round-as-shown", "stop: cell B2"},
		{"Amount / A|0.5@[h]", "", "", "stop: cell B2"},
		{"Amount|Outstanding / A|50|46154@d.m", "", "", "stop: cell C2"},
		{"Amount|Paid / A|50|46154@d.m", "", "", `stop: cell C2 shows "12.5"`},
		{"Amount|Paid / A|50|46154@d-mmm", "", "", `stop: says "2026-05-12"`},
		{"Amount / A|46154@e", "", "", "stop: cell B2"},
		{"Amount / A|46154@[<1]0.00;d.m", "", "", "stop: cell B2"},
		{"Amount|Due / A|5|46154@d.m / B|6|46155@d.m", "", "--where Due!=12.5", "B 6"},
		{`Amount / A|5@[Red]0.00\ "USD"`, "", "", "A 5"},
		{"Amount|reference / A|5|46154@d.m", "", "", "A 5 46154"}, // Version 0.6.0 has paid under this reference.
	})
}

func TestOnlyADecidingCellWithoutAValueStops(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount|Paid / A|100|=60+40", "", "", "stop: cell C2 has a formula that was never calculated"},
		{"Amount|Paid / A|100|=60+40→0", "recalculate", "", "stop: cell C2"},
		{"Amount|Status / A|100|#N/A", "", "", `stop: cell C2 shows the error "#N/A"`},
		{"Amount|Currency / A|100|=X1", "", "", "stop: cell C2"},
		{"Amount|Week / A|100|=X1", "", "--where Week=1", "stop: cell C2"},
		{"Amount|Invoice No / A|100|=X1", "", "", "stop: cell C2"},
		{"Outstanding / A|=X1 / B|5", "", "", "stop: cell B2"},
		{"Outstanding / A|=X1→0 / B|5", "recalculate", "", "stop: cell B2"},
		{"Amount / A|5 / =X1|=X2", "", "", "stop: cell A3"},
		{"Amount / A|5 / =X1|5", "", "", "stop: cell A3"},

		{"Amount|Paid / A|100|=1-1→0", "", "", "A 100"},
		{"Amount|Paid / A|100|=X1→'", "", "", "A 100"},
		{"Outstanding / A|=X1→0 / B|=X2→5", "recalculate", "", "B 5"},
		{"Amount|Paid / A|100|=X1", "", "--ignore-column Paid", "A 100"},
		{"Amount|Note|Age / A|100|#REF!|=X1", "", "", "A 100"},
		{"Outstanding|Paid / A|100|=X1", "", "", "A 100 warns: cell C2"},
		{"Amount|Week|Paid / A|#N/A|2|=X1 / B|5|1", "", "--where Week=1", "B 5"},
		{"Amount / A|5 / |=X1 / Total|=SUM(B2:B3)", "", "", "A 5"},
	})
}

func TestAMergedLabelHoldsForAllItsRows(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount|Status / A|100|Paid / A|70 / A|50|Open", "C2:C3", "--where Status!=Paid", "A 50"},
		{"Amount|Status / A|100|Paid / A|70|Open / A|50|Open", "C2:C3", "--where Status=Open", "A 50"},
		{"Amount|Note|Status / A|100|Paid", "C2:D2", "", `stop: "Status" says "Paid"`},
		{"Amount / A|100 / |70", "A2:A3", "", "A 100, A 70"},
		{"Amount / A|70 / |70", "A2:A3", "", "stop: cell B3 may be a debt"},
		{"Amount / A|70 / |70", "A2:A3", "--expect-total 140", "A 70, A 70"},
		{"Amount / A|1 / |2 / |=SUM(B2:B3)→3", "A2:A4", "", "A 1, A 2"},
		{"Note|Amount / A|x|1 / |y|2 / |Subtotal|3", "A2:A4", "", "A 1, A 2"},
		{"Bill No|Item|Amount / A|N1|x|1 / A||y|2 / A||Total|3", "B2:B4", "", "A 1, A 2"},
		{"Amount|reference / A|1|x / A|2", "C2:C3", "", "A 1 x, A 2"},
		{"Amount / | / A|5 / |", "A1:A2 B1:B2 A3:A4 B3:B4", "", "A 5"},
	})
}

func TestAMergedAmountCountsOnce(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount|Note / A|100|x / A||y", "B2:B3", "", "A 100"},
		{"Amount|Note / A|100|x / A|100|y", "B2:B3", "", "A 100"},
		{"Bill No|Total|Line Amount / A|N1|9|5 / |||4", "A2:A3 B2:B3 C2:C3", "", "A 9"},
		{"Amount / A|100 / B|", "B2:B3", "", "stop: the amount in B2:B3"},
		{"Amount|Status / A|100|Open / A||Paid", "B2:B3", "", "stop: the amount in B2:B3"},
		{"Amount / ~A|100 / A|", "B2:B3", "--skip-hidden", "stop: the amount in B2:B3"},
		{"Amount|Paid / A|60|100 / A|40", "C2:C3", "", "stop: the payment in C2:C3"},
		{"Amount|Outstanding / A|50|50 / A|50", "C2:C3", "", "stop: what is open in C2:C3"},
	})
}

func TestAnAmountInATextCellIsReadAsInCSV(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount / A|'1.234", "", "", `stop: cell B2: amount "1.234" can mean two things`},
		{"Amount / A|'1.234 / B|2.5", "", "", "stop: cell B2"},
		{"Amount / A|'1.234 / B|'2.5", "", "", "A 1.234, B 2.5"},
		{"Amount / A|'1.234 / B|'2,5 / C|1.234", "", "", "A 1234, B 2.5, C 1.234"},
	})
}

func TestWhatIsHiddenWarnsOrIsLeftOut(t *testing.T) {
	const week = "Amount / A|100 / ~B|200 / C|50"

	wantSketches(t, [][4]string{
		{week, "", "", "A 100, B 200, C 50 warns: --skip-hidden"},
		{week + " / Total|=SUBTOTAL(109,B2:B4)→150", "", "", "stop: pass --skip-hidden"},
		{week + " / Total|=SUBTOTAL(109,B2:B4)", "", "", "stop: cell B5"},
		{week + " / C|=SUBTOTAL(109,B2:B4)→150", "", "", "stop: pass --skip-hidden"},
		{week + " / C|=SUM(B2:B4)→350", "", "", "stop: cell B5 adds up other rows"},
		{week + " / Total|=SUBTOTAL(109,B2:B4)→150", "", "--skip-hidden", "A 100, C 50"},
		{week + " / Total|=SUM(B2:B4)→350", "", "--skip-hidden", "A 100, C 50"},
		{"Amount / A|5", "B", "", "A 5 warns: hides its amount in cell B2"},
		{"Amount / A|5@;;;", "", "", "A 5 warns: hides its amount in cell B2"},
		{"Amount / A|5", "A", "", "A 5 warns: hides its creditor in cell A2"},
		{"Amount / A|5", "B", "--skip-hidden", "stop: cell B2"},
		{"Amount|Status / A|5|Paid", "C", "--skip-hidden", `stop: says "Paid"`},
	})
}

func TestAnAmountCanBeRoundedAsShown(t *testing.T) {
	const third = " / A|=100/3→33.333333333333336@0.00"

	wantSketches(t, [][4]string{
		{"Amount" + third, "", "", "stop: --round-as-shown counts cell B2 as the 33.33"},
		{"Amount" + third + third + third + " / Total|100@0.00", "", "--round-as-shown", "A 33.33, A 33.33, A 33.33"},
		{"Amount" + third + " / Total|33.34@0.00", "", "--round-as-shown", "stop: the total is"},
		{"Amount / A|0.0000333333333333333@0.000000", "", "", "stop: --round-as-shown counts it as 0.000033"},
		{"Amount / A|23.7881@0.00", "", "", "A 23.7881 warns: cell B2 shows 23.79"},
		{"Amount / A|1.005@0.00 / B|1234.5@#,##0", "", "--round-as-shown", "A 1.01, B 1235"},
		{"Amount / A|33.333333333333336", "", "", "stop: give cell B2 a number format"},
		{"Amount / A|12345@#,##0,", "", "--round-as-shown", "stop: but holds 12345"},
		{"Amount|reference / A|5|7.25@0", "", "--round-as-shown", "A 5 7.25"},
	})
}

func TestAPlaceholderIsNotAResult(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount|Paid / A|100|=60+40→0 / B|70|=B3→70", "recalculate", "--where Paid!=70", "stop: cell C2"},
		{"Amount|Status / A|100|=X2→0 / B|70|=X3→Open", "recalculate", "", "stop: cell C2"},
		{"Amount|Status / A|100|=X2→' / B|70|=X3→Open", "recalculate", "", "A 100, B 70"},
		{"Amount|Paid / ~A|100|=X2:X3 fills C2:C3→0 / B|70|0", "recalculate", "--skip-hidden", "stop: cell C3"},
		{"Amount|Paid / ~A|100|=X2:X3 fills C2:C3→9 / B|70|0", "recalculate", "--skip-hidden", "B 70"},
	})
}

func TestATitleCountsAsItIsSeen(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Money|Status / Vendor|Amount / A|100|Paid / B|50|Open", "C1:C2", "--where Status!=Paid", "B 50"},
		{"Money|Status / Vendor|Amount / A|100|Paid", "C1:C2", "", `stop: "Status" says "Paid"`},
		{"Amount|Payment / ||Status|Date / A|100|Paid", "A1:A2 B1:B2 C1:D1", "", "stop: merged over B1:B2"},
		{"Amount|Status||Note / A|100||Paid", "C1:D1", "", "stop: its title is merged over C1:D1"},
		{"Amount|=X1 / A|100|Paid", "", "", "stop: its title is a formula"},
		{"Amount|=X1→0 / A|100|40", "recalculate", "", "stop: its title is a formula"},
		{"Amount|=X1 / A|100|bolts", "", "", "A 100 warns: its title is a formula"},
	})
}

func TestACellOutsideTheDebtsStopsOnlyIfItMayDenyOne(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount / A|100||#N/A / |||=B2→100 / Total|100|checked", "", "", "A 100"},
		{"Amount / A|100||call Bob", "", "", "A 100 warns: type one into D1"},
		{"Amount / A|100||paid on 3 May", "", "", "stop: type one into D1"},
		{"Amount|Town|Zip / A|100 / |=X3*Y3→0|#N/A|#N/A", "", "", "A 100"},
		{"Amount / A|100 / #REF!|#REF!", "", "", "stop: cell A3"},
	})
}

func TestAFormatCanShowAWordOrASign(t *testing.T) {
	wantSketches(t, [][4]string{
		{`Amount|Paid / A|100|1@"Yes";;"No"`, "", "", `stop: "Paid" says`},
		{`Amount|Paid / A|100|0@"Yes";;"No"`, "", "", "A 100"},
		{`Amount|Outstanding / A|100|0@0.00" left"`, "", "", `stop: "Outstanding" says`},
		{`Amount / A|30@\-0.00`, "", "", `A 30 warns: cell B2 shows "-30.00"`},
		{`Amount / A|30@0".-"`, "", "", "A 30"},
	})
}

func TestAConditionMatchesAnySpellingOfACell(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount|Run / A|1|2.1@0.00 / B|2|3", "", "--where Run!=2.10", "B 2"},
		{"Amount|Run / A|1|2.1@0.00 / B|2|3", "", "--where Run!=2.1", "B 2"},
		{"Amount|Run / A|1|46154@d.m / B|2|3", "", "--where Run!=46154", "B 2"},
		{"Amount|Run / A|1|46154@d.m / B|2|3", "", "--where Run=2026-05-12", "A 1"},
		{`Amount|Run / A|1|2@"Week "0 / A|4 / B|2|3`, "C2:C3", "--where Run!=week 2", "B 2"},
	})
}

func TestAllTextsOfASheetHaveOneDecimalMark(t *testing.T) {
	wantSketches(t, [][4]string{
		{"Amount|Outstanding / A|'1.234|'1.234 / B|'2,5|2.5", "", "", "A 1234, B 2.5"},
		{"Amount / A|'997,5 / B|'2,5 / Total|'1.000", "", "", "A 997.5, B 2.5"},
		{"Total|Paid|Amount Due / A|'1.500|'1.000|'500,00", "", "", "A 500"},
	})
}

func TestAnySumOfTheVisibleRowsLeadsToTheFlag(t *testing.T) {
	const week = "Bill No|Amount / B|N0|7 / A|N1|100 / ~A|N2|200 / A|N3|50"

	for _, c := range [][2]string{
		{" / A|Total|150", ""},
		{" / A||=SUBTOTAL(109,C3:C5)→150", ""},
		{" / This week||=SUBTOTAL(109,C2:C5)→157", ""},
		{" / A||=SUBTOTAL(109,Bills[Amount])→157", ""},
		{"", "--expect-total 157"},
	} {
		wantSketches(t, [][4]string{
			{week + c[0], "", c[1], "stop: pass --skip-hidden"},
			{week + c[0], "", c[1] + "\n--skip-hidden", "B 7, A 100, A 50"},
		})
	}
}

func TestSkippingHiddenRowsKeepsEachVisibleDebt(t *testing.T) {
	const lines = "Bill No|Total|Line Amount"

	wantSketches(t, [][4]string{
		{"Amount / A|100 / ~Total|70 / B|50", "", "--skip-hidden", "A 100, B 50"},
		{lines + " / ~A|N1|9|5 / A|N1|9|4", "", "--skip-hidden", "stop: hides some lines"},
		{lines + " / A|N1|9|5 / ~A|N1|9|4", "", "--skip-hidden", "stop: hides some lines"},
		{lines + " / ~A|N1|9|5 / ~A|N1|9|4 / B|N2|1|1", "", "--skip-hidden", "B 1"},
	})
}
