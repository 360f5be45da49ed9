// Package workbook turns one sheet of an .xlsx file into the text that the readers of tables take, and describes
// the type, format, formula, merge and visibility of its cells. Package openitems decides what those mean for a row.
//
// It is apart from those readers so that programs which import the clients do not link a spreadsheet library.
package workbook

import (
	"archive/zip"
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

const (
	// maxBytes bounds a workbook, its unpacked parts and the text of its sheet, which are all held in memory.
	// That is enough for some three million cells.
	maxBytes = 128 << 20
	// maxElements bounds the XML elements outside the sheets, for each of which the library allocates a struct.
	maxElements = 2_000_000
	// maxDepth bounds the nesting of XML. Charts have about 15 levels.
	maxDepth = 100

	zipMagic = "PK\x03\x04"
)

// Open returns the text of a table. For a workbook, that is the sheet which the options name, or else the only
// visible one with a table, with one line per row; Open then adapts the options. Other input is passed on.
func Open(in io.Reader, o *openitems.Options) (io.Reader, error) {
	buffered := bufio.NewReader(in)

	head, err := buffered.Peek(len(zipMagic))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}

	if string(head) != zipMagic {
		return buffered, nil
	}

	packed, err := io.ReadAll(userfile.Limit(buffered, maxBytes))
	if err != nil {
		return nil, err
	}

	defer collectSooner()()

	s, err := read(packed, o)
	if err != nil {
		return nil, usererr.Input.Wrap(err)
	}

	o.IsWorkbook = true
	o.Hidden = s.hiddenRows
	o.Cells = s.grid

	return &s.text, nil
}

func damaged(cause error) error {
	return fmt.Errorf("it is not a readable .xlsx workbook (%w); save it again, or save it as CSV", cause)
}

func read(packed []byte, o *openitems.Options) (_ *sheet, err error) {
	defer func() {
		if cause := recover(); cause != nil { // The library trusts some indexes in the file.
			err = damaged(fmt.Errorf("%v", cause))
		}
	}()

	if err := checkArchive(packed); err != nil {
		return nil, err
	}

	// With equal limits, the library writes no temporary files.
	f, err := excelize.OpenReader(bytes.NewReader(packed),
		excelize.Options{UnzipSizeLimit: maxBytes, UnzipXMLSizeLimit: maxBytes, ShortDatePattern: "yyyy-mm-dd"})
	if err != nil {
		return nil, damaged(err)
	}
	defer f.Close()

	name, err := chooseSheet(f, o.Sheet)
	if err != nil {
		return nil, err
	}

	return readSheet(f, name, slices.Concat(o.Where, o.Credit))
}

// checkArchive bounds the unpacked size, and checks each part's checksum and XML. The library does neither of
// the latter, and would take a damaged sheet for a shorter one.
func checkArchive(packed []byte) error {
	archive, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		return damaged(err)
	}

	left := uint64(maxBytes)
	elements := 0

	for _, part := range archive.File {
		if part.UncompressedSize64 > left { // Package zip refuses a part that is longer than it says.
			return fmt.Errorf("unpacked, %w", userfile.TooLarge(maxBytes))
		}

		left -= part.UncompressedSize64

		n, err := checkPart(part)
		if err != nil {
			return damaged(err)
		}

		elements += n
		if elements > maxElements {
			return errors.New("the workbook has too many different texts or styles; save the sheet as CSV")
		}
	}

	return nil
}

// checkPart returns the number of XML elements in a part, or 0 for a sheet, which is read row by row.
func checkPart(part *zip.File) (elements int, _ error) {
	if kind := strings.ToLower(path.Ext(part.Name)); (kind != ".xml" && kind != ".rels") ||
		strings.HasPrefix(part.Name, "customXml") { // Add-ins keep their data there, also in UTF-16.
		return 0, nil
	}

	content, err := part.Open()
	if err != nil {
		return 0, err
	}
	defer content.Close()

	decoder := xml.NewDecoder(content)
	isSheet := strings.HasPrefix(part.Name, "xl/worksheets/")

	for depth := 0; depth <= maxDepth; {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return elements, nil
		} else if err != nil {
			return 0, err
		}

		switch token.(type) {
		case xml.StartElement:
			depth++

			if !isSheet {
				elements++
			}
		case xml.EndElement:
			depth--
		}
	}

	return 0, errors.New("its XML is nested too deeply")
}

// chooseSheet returns the name of the sheet to read. It never picks one of several, such as last month's.
func chooseSheet(f *excelize.File, typed string) (string, error) {
	var quoted []string

	only := ""

	for _, name := range f.GetSheetList() {
		if strings.EqualFold(userfile.Trim(name), typed) {
			return name, nil
		}

		if isVisible, _ := f.GetSheetVisible(name); isVisible && (f.SheetCount == 1 || hasTable(f, name)) {
			only = name
			quoted = append(quoted, userfile.Quote(name))
		}
	}

	switch list := strings.Join(quoted, ", "); {
	case len(quoted) == 0:
		return "", errors.New("it is a ZIP archive or a workbook without a table; save the list as .xlsx or CSV")
	case typed != "":
		return "", fmt.Errorf("the workbook has no sheet %s, but %s", userfile.Quote(typed), list)
	case len(quoted) > 1:
		return "", fmt.Errorf("the workbook has the sheets %s; name one with --sheet, or --funds-sheet for funds", list)
	}

	return only, nil
}

// hasTable reports whether a row of a sheet has several cells, unlike those of a page of notes.
func hasTable(f *excelize.File, name string) bool {
	rows, err := f.Rows(name)

	for err == nil && rows.Next() {
		cells, bad := rows.Columns()
		if bad != nil || len(slices.DeleteFunc(cells, func(cell string) bool { return cell == "" })) > 1 {
			return true
		}
	}

	return false
}
