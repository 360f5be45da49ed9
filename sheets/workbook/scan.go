package workbook

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A scanner builds a grid from a sheet's XML. The library streams only the values of cells, and loads the whole
// sheet as a tree to tell anything else.
type scanner struct {
	*grid
	decoder *xml.Decoder
	// formats and struck are by the index of a style.
	formats map[int]formatKind
	struck  map[int]bool
	// line and column are those of the latest cell.
	line, column int
	// sharedSums has the indexes of the shared formulas that add up their own column.
	sharedSums map[string]bool
	results    *results
}

// An xmlCell is the element c of a sheet.
type xmlCell struct {
	Name    string    `xml:"r,attr"`
	Type    string    `xml:"t,attr"`
	Style   int       `xml:"s,attr"`
	Value   *string   `xml:"v"`
	Inline  *struct{} `xml:"is"`
	Formula *struct {
		Text      string `xml:",chardata"`
		Shared    string `xml:"si,attr"`
		Type      string `xml:"t,attr"`
		Range     string `xml:"ref,attr"`
		EveryTime string `xml:"ca,attr"`
	} `xml:"f"`
}

// scan returns the grid of a sheet, without the displays of its cells and the texts of its merged ranges.
func scan(f *excelize.File, name string) (*grid, error) {
	book, err := mainPart(f)
	if err != nil {
		return nil, err
	}

	content, err := sheetXML(f, book, name)
	if err != nil {
		return nil, err
	}

	s := &scanner{
		grid:    &grid{rows: map[int][]cell{}, hiddenRows: map[int]bool{}, spellings: map[[2]int][]string{}},
		decoder: xml.NewDecoder(bytes.NewReader(content)), formats: formatKinds(f), struck: struckStyles(f),
		sharedSums: map[string]bool{},
	}

	s.results, err = newResults(f, book)
	for err == nil {
		err = s.next()
	}

	if !errors.Is(err, io.EOF) {
		return nil, err
	}

	s.results.markPlaceholders(s.grid)
	s.merges.sort()
	s.arrays.sort()

	return s.grid, nil
}

// next takes one token, or one whole cell.
func (s *scanner) next() error {
	token, err := s.decoder.Token()
	if err != nil {
		return err
	}

	switch e, _ := token.(xml.StartElement); e.Name.Local {
	case "", "worksheet", "cols", "sheetData", "mergeCells":
		return nil
	case "col":
		s.takeColumns(e)
		return nil
	case "row":
		return s.takeRow(e)
	case "c":
		return s.takeCell(e)
	case "mergeCell":
		return s.merges.add(attribute(e, "ref"))
	case "sheetCalcPr":
		s.results.isRequested = s.results.isRequested || isTrue(attribute(e, "fullCalcOnLoad"))
	}

	return s.decoder.Skip() // The anchor of a check box, for example, also has elements called row and col.
}

// attribute returns the value of an element's attribute, or "".
func attribute(e xml.StartElement, name string) string {
	if at := slices.IndexFunc(e.Attr, func(a xml.Attr) bool { return a.Name.Local == name }); at >= 0 {
		return e.Attr[at].Value
	}

	return ""
}

func isTrue(text string) bool {
	is, _ := strconv.ParseBool(strings.TrimSpace(cmp.Or(text, "false")))

	return is
}

// isHidden reports whether a row or a column is marked as hidden, or has a size below the least that can be read.
func isHidden(e xml.StartElement, sizeAttribute string, least float64) bool {
	size, err := strconv.ParseFloat(attribute(e, sizeAttribute), 64)

	return isTrue(attribute(e, "hidden")) || (err == nil && size < least)
}

func (s *scanner) takeColumns(e xml.StartElement) {
	const leastWidth = 0.5 // in characters

	if !isHidden(e, "width", leastWidth) {
		return
	}

	first, _ := strconv.Atoi(attribute(e, "min"))
	last, _ := strconv.Atoi(attribute(e, "max"))

	// Ranges do not overlap, so the work is bounded by the number of columns.
	for k := max(first, 1) - 1; k < min(last, len(s.hiddenColumns)) && !s.hiddenColumns[k]; k++ {
		s.hiddenColumns[k] = true
	}
}

func (s *scanner) takeRow(e xml.StartElement) error {
	const leastHeight = 2 // in points

	line, _ := strconv.Atoi(attribute(e, "r"))
	if line == 0 {
		line = s.line + 1
	}

	if line < s.line || line > excelize.TotalRows {
		return fmt.Errorf("row %d is out of place", line)
	}

	s.line = line
	s.column = -1

	if isHidden(e, "ht", leastHeight) {
		s.hiddenRows[line] = true
	}

	return nil
}

func (s *scanner) takeCell(e xml.StartElement) error {
	var x xmlCell
	if err := s.decoder.DecodeElement(&x, &e); err != nil {
		return err
	}

	s.column++

	if number, _, err := excelize.CellNameToCoordinates(x.Name); err == nil {
		s.column = number - 1
	}

	if x.value() == "" && x.Inline == nil && x.Formula == nil {
		return nil
	}

	row := s.rows[s.line]
	if s.column >= excelize.MaxColumns || (len(row) > 0 && int(row[len(row)-1].column) >= s.column) {
		return fmt.Errorf("cell %s is out of place", userfile.CellName(s.line, s.column))
	}

	c := cell{column: int32(s.column), kind: s.kindOf(&x), format: s.formats[x.Style], isStruck: s.struck[x.Style]}
	if x.Formula != nil {
		if err := s.takeFormula(&c, &x); err != nil {
			return err
		}
	}

	s.rows[s.line] = append(row, c)

	return nil
}

func (x *xmlCell) value() string {
	if x.Value == nil {
		return ""
	}

	return strings.TrimSpace(*x.Value)
}

func (x *xmlCell) isNumeric() bool { return x.Type == "" || x.Type == "n" }

// kindOf returns the kind of a cell that has a value or a formula.
func (s *scanner) kindOf(x *xmlCell) userfile.CellKind {
	switch {
	case x.Inline != nil, x.Type == "str" && x.Value != nil: // A formula's result can be an empty text.
		return userfile.TextCell
	case x.value() == "":
		return userfile.UncalculatedCell
	case x.Type == "e":
		return userfile.ErrorCell
	case x.Type == "d", x.isNumeric() && s.formats[x.Style] == dateFormat:
		return userfile.DateCell
	case x.isNumeric():
		return userfile.NumberCell
	}

	return userfile.TextCell
}
