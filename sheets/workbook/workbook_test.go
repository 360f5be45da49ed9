package workbook

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

const first = "Sheet1"

func must(tb testing.TB, errs ...error) {
	tb.Helper()

	if err := errors.Join(errs...); err != nil {
		tb.Fatal(err)
	}
}

func pack(tb testing.TB, f *excelize.File) []byte {
	tb.Helper()

	b, err := f.WriteToBuffer()
	must(tb, err)

	return b.Bytes()
}

// textOf returns the text of a sheet, or the error's.
func textOf(tb testing.TB, packed []byte, sheet string) string {
	tb.Helper()

	in, err := Open(bytes.NewReader(packed), &openitems.Options{Sheet: sheet})
	if errors.Is(err, usererr.Input) {
		return err.Error()
	}

	must(tb, err)

	text, err := io.ReadAll(in)
	must(tb, err)

	return string(text)
}

// withSheet returns a workbook whose sheet has some XML.
func withSheet(tb testing.TB, xml string) []byte {
	tb.Helper()

	return replaceSheet(tb, excelize.NewFile(), xml)
}

func replaceSheet(tb testing.TB, f *excelize.File, xml string) []byte {
	tb.Helper()

	packed := pack(tb, f)
	in, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	must(tb, err)

	var b bytes.Buffer

	out := zip.NewWriter(&b)

	for _, part := range in.File {
		if part.Name != "xl/worksheets/sheet1.xml" {
			must(tb, out.Copy(part))
			continue
		}

		w, err := out.CreateHeader(&zip.FileHeader{Name: part.Name, Method: zip.Store})
		must(tb, err)

		_, err = io.WriteString(w, xml)
		must(tb, err)
	}

	must(tb, out.Close())

	return b.Bytes()
}

func TestANumberCountsAsItIsStored(t *testing.T) {
	for _, c := range [][3]string{
		{"57.699999999999996", "General", "57.7"},
		{"57.6999999999999", "General", "57.7"},
		{"0.10000000000002274", "General", "0.1"},
		{"-1.4210854715202004E-14", "0.00", "0"},
		{"1.0000000000000001E-9", "General", "0.000000001"},
		{"123456789012", "General", "123456789012"},
		{"1234.567", "#,##0", "1234.567"},
		{"-5", "0.00;[Red]0.00", "-5"},
		{"1200.5", `#,##0.00\ "€"`, "1200.5 €"},
		{"42", "00000", "00042"},
		{"42", `"INV-"0000`, "INV-0042"},
		{"46329", "dd.mm.yyyy", "03.11.2026"},
	} {
		f := excelize.NewFile()
		style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &c[1]})
		must(t, err, f.SetCellDefault(first, "A1", c[0]), f.SetCellStyle(first, "A1", "A1", style))

		if got := textOf(t, pack(t, f), ""); got != c[2]+"\n" {
			t.Errorf("%s as %s: got %q, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestRowsKeepTheirNumbersAndTexts(t *testing.T) {
	const reference = `0012345678901234567890; "a,b"`

	f := excelize.NewFile()
	must(t, f.SetSheetRow(first, "B2", &[]any{"debtor", "creditor", "amount", "reference", "two\nlines"}),
		f.SetSheetRow(first, "B5", &[]any{"A", "B", 1.234, reference}), f.SetRowVisible(first, 5, false))

	var o openitems.Options

	in, err := Open(bytes.NewReader(pack(t, f)), &o)
	must(t, err)

	list, err := openitems.NewDebts(in, o, nil)
	must(t, err)

	got, err := list.Next()
	if err != nil || got.Line != 5 || got.Amount.Places != 3 || got.Reference != reference || got.Guess == "" {
		t.Errorf("got %+v, %v, want 1.234 and the reference in line 5, which is hidden", got, err)
	}
}

func TestOneOfSeveralSheetsMustBeNamed(t *testing.T) {
	f := excelize.NewFile()
	_, err := f.NewSheet("May")
	must(t, err, f.SetSheetRow("May", "A1", &[]any{"new", 1}), f.SetCellStr(first, "A1", "Read me"))

	if got := textOf(t, pack(t, f), ""); got != "new\t1\n" {
		t.Errorf("got %q, want the only sheet with a table", got)
	}

	must(t, f.SetCellStr(first, "B1", "2"))

	for sheet, want := range map[string]string{"": `"Sheet1", "May"; name one`, "may": "new\t1\n", "June": "no sheet"} {
		if got := textOf(t, pack(t, f), sheet); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", sheet, got, want)
		}
	}
}

const oneCell = `<worksheet><sheetData><row r="1"><c r="A1"><v>4711</v></c></row></sheetData></worksheet>`

func TestADamagedOrHugeWorkbookIsRefused(t *testing.T) {
	var huge bytes.Buffer

	out := zip.NewWriter(&huge)
	_, err := out.CreateRaw(&zip.FileHeader{Name: "xl/sharedStrings.xml", UncompressedSize64: maxBytes + 1})
	must(t, err, out.Close())

	whole := withSheet(t, oneCell)

	for want, packed := range map[string][]byte{
		"4711\n":            whole,
		"not a valid zip":   whole[:len(whole)/2],
		"checksum":          bytes.Replace(whole, []byte("4711"), []byte("9711"), 1),
		"unexpected EOF":    withSheet(t, strings.TrimSuffix(oneCell, "</sheetData></worksheet>")),
		"nested too deeply": withSheet(t, strings.Repeat("<a>", maxDepth+1)),
		"limit is 128 MiB":  huge.Bytes(),
	} {
		if got := textOf(t, packed, ""); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func FuzzOpen(f *testing.F) {
	f.Add(oneCell)
	f.Add(`<worksheet><cols><col min="2" max="2" hidden="1"/></cols><sheetData><row><c t="str"><v>to</v></c>` +
		`<c t="str"><v>amount</v></c></row><row><c t="e"><v>#N/A</v></c><c><v>5</v></c></row><row hidden="1">` +
		`<c r="B3"><f>SUM(B2:B2)</f></c></row></sheetData><mergeCells><mergeCell ref="A2:A3"/></mergeCells></worksheet>`)
	f.Add(string(withSheet(f, oneCell)))
	f.Fuzz(func(t *testing.T, text string) {
		textOf(t, withSheet(t, text), "")
		readBills(t, withSheet(t, text), "--round-as-shown")

		if got := textOf(t, []byte(text), ""); !strings.HasPrefix(text, zipMagic) && got != text {
			t.Errorf("got %q, want %q unchanged", got, text)
		}
	})
}
