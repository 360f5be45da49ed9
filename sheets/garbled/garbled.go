// Package garbled recognises the names that releases up to 0.10.0 have misread.
//
// They read every line that is not UTF-8 as Windows-1252, so outboxes, memos and records can have 請求-1 of a sheet in
// Shift-JIS as "\ufffd¿‹\ufffd-1". Different names can be garbled alike, so a match is never proof.
package garbled

import (
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// pages are the code pages in which spreadsheets and accounting programs save CSV.
//
//nolint:gochecknoglobals // It never changes.
var pages = []encoding.Encoding{
	japanese.ShiftJIS, japanese.EUCJP, korean.EUCKR, simplifiedchinese.GBK, simplifiedchinese.GB18030,
	traditionalchinese.Big5, charmap.Windows874, charmap.Windows1250, charmap.Windows1251, charmap.Windows1252,
	charmap.Windows1253, charmap.Windows1254, charmap.Windows1255, charmap.Windows1256, charmap.Windows1257,
	charmap.Windows1258, charmap.Macintosh, charmap.MacintoshCyrillic, charmap.CodePage437, charmap.CodePage850,
	charmap.CodePage852, charmap.CodePage855, charmap.CodePage858, charmap.CodePage860, charmap.CodePage862,
	charmap.CodePage863, charmap.CodePage865, charmap.CodePage866, charmap.KOI8R, charmap.KOI8U, charmap.ISO8859_2,
	charmap.ISO8859_4, charmap.ISO8859_5, charmap.ISO8859_6, charmap.ISO8859_7, charmap.ISO8859_8, charmap.ISO8859_9,
	charmap.ISO8859_13, charmap.ISO8859_15, charmap.ISO8859_16,
}

// Of returns what may have been made of a name, without the name itself. ASCII was never garbled.
func Of(name string) (forms []string) {
	if isASCII(name) {
		return nil
	}

	for _, saved := range savedAs(name) {
		// Bytes that are valid UTF-8 by chance were taken for that, unless the rest of their line was not.
		misread, _ := charmap.Windows1252.NewDecoder().String(saved) // It replaces what has no character.
		forms = append(forms, userfile.Trim(misread))

		if utf8.ValidString(saved) {
			forms = append(forms, userfile.Trim(saved))
		}
	}

	// UTF-8 was garbled too, if another cell of its line was not UTF-8.
	misread, _ := charmap.Windows1252.NewDecoder().String(name)

	return without(name, append(forms, userfile.Trim(misread)))
}

// Originals returns the names of which a text may be a garbled form. It finds none for a text that [IsLossy].
func Originals(text string) (names []string) {
	saved, err := charmap.Windows1252.NewEncoder().String(text)
	if err != nil || isASCII(text) {
		return nil
	}

	for _, page := range pages {
		if name, err := page.NewDecoder().String(saved); err == nil && !IsLossy(name) {
			names = append(names, name)
		}
	}

	return without(text, names)
}

// Forms returns the other spellings of a name in both directions, since files that were written with a garbled name
// can still be paid.
func Forms(name string) []string { return append(Of(name), Originals(name)...) }

// IsLossy reports whether a text has lost a byte for which Windows-1252 has no character.
func IsLossy(text string) bool { return strings.ContainsRune(text, utf8.RuneError) }

// IsIntact reports whether a text has a character that garbling cannot produce.
func IsIntact(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool {
		_, isInPage := charmap.Windows1252.EncodeRune(r)
		return !isInPage && r != utf8.RuneError
	})
}

// isASCII reports whether a text is the same in all code pages.
func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// without returns each text of a list once, except for one and the empty one.
func without(own string, texts []string) []string {
	slices.Sort(texts)

	return slices.DeleteFunc(slices.Compact(texts), func(text string) bool { return text == own || text == "" })
}
