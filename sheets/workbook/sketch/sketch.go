// Package sketch writes small workbooks for tests, with the parts that no library would let them choose.
package sketch

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"
	"testing/fstest"
)

// Workbook returns an .xlsx file with one row for each line of CSV. A line that begins with "~" is hidden.
//
// A cell is a number, an error such as #N/A, a text (after an apostrophe if need be) or =FORMULA→RESULT. It may end
// with @FORMAT or @struck. A formula may end with attributes, as in "=X1:X2 t=array ref=C2:C3".
//
// Each extra is a merged range, the letter of a hidden column, an attribute of calcPr such as calcId=0,
// "recalculate", "recalculate-sheet", or "chain" for the calculation chain that Excel saves.
func Workbook(lines []string, extras ...string) ([]byte, error) {
	b := book{formats: []string{"General"}}

	for k, line := range lines {
		if err := b.addRow(k+1, line); err != nil {
			return nil, err
		}
	}

	for _, extra := range extras {
		b.addExtra(extra)
	}

	files := fstest.MapFS{}
	for name, text := range b.parts() {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}

	var packed bytes.Buffer

	archive := zip.NewWriter(&packed)
	err := cmp.Or(archive.AddFS(files), archive.Close())

	return packed.Bytes(), err
}

// A book has the pieces of a workbook's XML.
type book struct {
	rows strings.Builder
	// formats are by the index of their style.
	formats                                 []string
	columns, merges, calc, sheetCalc, chain string
}

func (b *book) addRow(number int, line string) error {
	line, isHidden := strings.CutPrefix(line, "~")
	in := csv.NewReader(strings.NewReader(line))
	in.LazyQuotes = true

	cells, err := in.Read()
	if err != nil {
		return fmt.Errorf("row %d: %w", number, err)
	}

	fmt.Fprintf(&b.rows, `<row r="%d" hidden="%t">`, number, isHidden)

	for k, text := range cells {
		b.addCell(fmt.Sprintf("%c%d", 'A'+k, number), text)
	}

	b.rows.WriteString("</row>")

	return nil
}

func (b *book) addCell(name, text string) {
	text, format, _ := strings.Cut(text, "@")

	format = cmp.Or(format, "General")
	if !slices.Contains(b.formats, format) {
		b.formats = append(b.formats, format)
	}

	formula := ""
	if strings.HasPrefix(text, "=") {
		formula, text, _ = strings.Cut(text[1:], "→")
		words := strings.Split(formula, " ")
		formula = "<f" + attributes(words[1:]...) + ">" + html.EscapeString(words[0]) + "</f>"
	}

	kind := "str"
	if _, err := strconv.ParseFloat(text, 64); err == nil || text == "" {
		kind = "n"
	} else if text[0] == '#' {
		kind = "e"
	}

	fmt.Fprintf(&b.rows, `<c r="%s" t="%s" s="%d">%s<v>%s</v></c>`,
		name, kind, slices.Index(b.formats, format), formula, html.EscapeString(strings.TrimPrefix(text, "'")))
}

// attributes returns words of the form NAME=VALUE as XML.
func attributes(words ...string) (xml string) {
	for _, word := range words {
		xml += " " + strings.Replace(word, "=", `="`, 1) + `"`
	}

	return xml
}

func (b *book) addExtra(extra string) {
	switch {
	case extra == "recalculate":
		b.calc += attributes("fullCalcOnLoad=1")
	case extra == "recalculate-sheet":
		b.sheetCalc = `<sheetCalcPr fullCalcOnLoad="true"/>`
	case extra == "chain":
		b.chain = link("calcChain", "calcChain.xml")
	case strings.Contains(extra, "="):
		b.calc += attributes(extra)
	case len(extra) == 1:
		b.columns += fmt.Sprintf(`<col min="%d" max="%[1]d" hidden="1"/>`, extra[0]-'A'+1)
	default:
		b.merges += `<mergeCell ref="` + extra + `"/>`
	}
}

// These are the namespaces of the parts.
const (
	schemas   = "http://schemas.openxmlformats.org/"
	mainSpace = ` xmlns="` + schemas + `spreadsheetml/2006/main"`
	linkSpace = schemas + "officeDocument/2006/relationships"
)

func link(kind, target string) string {
	return fmt.Sprintf(`<Relationship Id="%s" Type="%s/%[1]s" Target="%[3]s"/>`, kind, linkSpace, target)
}

// parts returns the texts of the archive by their names.
func (b *book) parts() map[string]string {
	links := func(list string) string {
		return `<Relationships xmlns="` + schemas + `package/2006/relationships">` + list + "</Relationships>"
	}
	sheetLink := link("worksheet", "worksheets/sheet1.xml")

	return map[string]string{
		"_rels/.rels":                links(link("officeDocument", "xl/workbook.xml")),
		"xl/_rels/workbook.xml.rels": links(sheetLink + link("styles", "styles.xml") + b.chain),
		"xl/styles.xml":              b.styles(),
		"xl/workbook.xml": "<workbook" + mainSpace + ` xmlns:r="` + linkSpace + `"><sheets>` +
			`<sheet name="Sheet1" sheetId="1" r:id="worksheet"/></sheets><calcPr` + b.calc + "/></workbook>",
		"xl/worksheets/sheet1.xml": "<worksheet" + mainSpace + "><cols>" + b.columns + "</cols><sheetData>" +
			b.rows.String() + "</sheetData>" + b.sheetCalc + "<mergeCells>" + b.merges + "</mergeCells></worksheet>",
	}
}

func (b *book) styles() string {
	const firstCustomID = 164

	var codes, styles string

	for k, format := range b.formats {
		switch format {
		case "General":
			styles += `<xf numFmtId="0" fontId="0"/>`
		case "struck":
			styles += `<xf numFmtId="0" fontId="1"/>`
		default:
			codes += fmt.Sprintf(`<numFmt numFmtId="%d" formatCode="%s"/>`, firstCustomID+k, html.EscapeString(format))
			styles += fmt.Sprintf(`<xf numFmtId="%d"/>`, firstCustomID+k)
		}
	}

	return "<styleSheet" + mainSpace + "><numFmts>" + codes + `</numFmts><fonts><font><strike val="0"/></font>` +
		"<font><strike/></font></fonts><cellXfs>" + styles + "</cellXfs></styleSheet>"
}
