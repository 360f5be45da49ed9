package workbook

import (
	"encoding/xml"
	"errors"
	"path"
	"strings"

	"github.com/xuri/excelize/v2"
)

// A relationship links one part of the archive to another.
type relationship struct {
	ID     string `xml:"Id,attr"`
	Type   string `xml:"Type,attr"`
	Target string `xml:"Target,attr"`
}

// mainPart returns the name of the part that lists the sheets.
func mainPart(f *excelize.File) (string, error) {
	return follow(f, "", func(r relationship) bool { return strings.HasSuffix(r.Type, "/officeDocument") })
}

// sheetXML returns the part that holds a sheet, which the library does not reveal. book is the main part.
func sheetXML(f *excelize.File, book, name string) ([]byte, error) {
	id := ""

	for _, s := range f.WorkBook.Sheets.Sheet {
		if s.Name == name {
			id = s.ID
		}
	}

	part, err := follow(f, book, func(r relationship) bool { return r.ID == id })
	if err != nil {
		return nil, err
	}

	return contentOf(f, part), nil
}

// follow returns the name of the part to which a matching relationship of another leads. The root has no name.
func follow(f *excelize.File, from string, matches func(relationship) bool) (string, error) {
	var list struct{ Relationship []relationship }

	dir, file := path.Split(from)
	if err := xml.Unmarshal(contentOf(f, dir+"_rels/"+file+".rels"), &list); err != nil {
		return "", errors.New("its list of parts is missing or damaged")
	}

	for _, r := range list.Relationship {
		switch target := strings.ReplaceAll(r.Target, `\`, "/"); {
		case !matches(r):
		case path.IsAbs(target):
			return path.Clean(target)[1:], nil
		default:
			return path.Join(dir, target), nil
		}
	}

	return "", errors.New("a part is missing")
}

// contentOf returns the bytes of a part, or nil.
func contentOf(f *excelize.File, part string) []byte {
	value, _ := f.Pkg.Load(part)
	content, _ := value.([]byte)

	return content
}
