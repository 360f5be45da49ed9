package userfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	utf "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// byteOrderMark is the mark in UTF-8.
const byteOrderMark = "\ufeff"

// wideEncoding returns the UTF-16 or UTF-32 encoding of a text that begins with head, or nil.
// Without a byte order mark, two ASCII characters give UTF-16 away.
func wideEncoding(head []byte) encoding.Encoding {
	var h [4]byte
	n := copy(h[:], head)
	switch {
	case n == 4 && h == [4]byte{0xff, 0xfe, 0, 0}:
		return utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
	case h == [4]byte{0, 0, 0xfe, 0xff}:
		return utf32.UTF32(utf32.BigEndian, utf32.UseBOM)
	case h[0] == 0xff && h[1] == 0xfe, n == 4 && h[0] != 0 && h[1] == 0 && h[2] != 0 && h[3] == 0:
		return utf.UTF16(utf.LittleEndian, utf.UseBOM)
	case h[0] == 0xfe && h[1] == 0xff, h[0] == 0 && h[1] != 0 && h[2] == 0 && h[3] != 0:
		return utf.UTF16(utf.BigEndian, utf.UseBOM)
	}
	return nil
}

// NewReader returns a reader that converts UTF-16 and UTF-32 to UTF-8, and passes all else on.
func NewReader(r io.Reader) io.Reader {
	in := bufio.NewReader(r)
	head, err := in.Peek(utf8.UTFMax)
	if r = in; err != nil {
		r = io.MultiReader(bytes.NewReader(head), failing{err})
	}

	if wide := wideEncoding(head); wide != nil {
		return wide.NewDecoder().Reader(r)
	}
	return r
}

// A failing is a reader that returns its error.
type failing struct{ err error }

// Read implements io.Reader.
func (f failing) Read([]byte) (int, error) { return 0, f.err }

// Decode returns a text in UTF-8 without a byte order mark, and changes nothing else. It does not
// check the result.
func Decode(b []byte) []byte {
	if wide := wideEncoding(b); wide != nil {
		b, _ = wide.NewDecoder().Bytes(b) // The decoder replaces what is invalid, and cannot fail.
	}
	return bytes.TrimLeft(b, byteOrderMark)
}

// FromWindows returns a line that is not UTF-8 as Windows-1252 means it. It returns other lines
// as they are.
func FromWindows(line []byte) []byte {
	if !utf8.Valid(line) {
		line, _ = charmap.Windows1252.NewDecoder().Bytes(line) // Every byte has a character.
	}
	return line
}

// Text returns a file as UTF-8 with \n at the ends of its lines. It reads UTF-16, UTF-32 and
// Windows-1252. Colour codes are removed, and so is the content of lines with a code fence or a
// shell prompt, so that the other lines keep their numbers. A binary file is an [*Error].
func Text(b []byte) ([]byte, error) {
	b = bytes.ReplaceAll(Decode(b), []byte("\r\n"), []byte("\n")) // a copy
	if err := checkNotBinary(b); err != nil {
		return nil, err
	}
	for i, c := range b {
		if c == '\r' {
			b[i] = '\n'
		}
	}

	out := make([]byte, 0, len(b))
	for line := range bytes.Lines(b) {
		line = withoutColours(FromWindows(line))
		if isCopied(line) {
			line = line[len(bytes.TrimSuffix(line, []byte("\n"))):]
		}
		out = append(out, line...)
	}
	return out, nil
}

// checkNotBinary returns an error if b, the start of a file, is not text.
func checkNotBinary(b []byte) *Error {
	switch at := bytes.IndexByte(b, 0); {
	case bytes.HasPrefix(b, []byte("PK\x03\x04")), bytes.HasPrefix(b, []byte("\xd0\xcf\x11\xe0")):
		return &Error{Problem: "it is a workbook, a document or a ZIP archive; save it as CSV or as plain text"}
	case bytes.HasPrefix(b, []byte(`{\rtf`)):
		return &Error{Problem: "it is rich text (RTF); save it as plain text"}
	case at >= 0:
		return ErrorAt(b, at, "a zero byte: this is not UTF-8 or UTF-16 text; is this the right file?")
	}
	return nil
}

var (
	// colourCode matches what sets a terminal's colours.
	colourCode = regexp.MustCompile("\x1b\\[[0-9;]{0,30}[mK]")
	// copiedLine matches the start of a line with a code fence, or with the prompt of a shell.
	copiedLine = regexp.MustCompile(
		"^\\s*(```|~~~|[$%❯](\\s|$)|(PS |[A-Z]:\\\\)[^>\"]*>|\\[?[\\w.-]+@[\\w.-]+[: ][^$#%\",;]*[$#%](\\s|$))")
)

// withoutColours removes a terminal's colour codes.
func withoutColours(b []byte) []byte {
	if bytes.IndexByte(b, 0x1b) < 0 {
		return b
	}
	return colourCode.ReplaceAll(b, nil)
}

// isCopied reports whether a line surrounded the content where it was copied from.
func isCopied(line []byte) bool {
	const enough = 200 // for a prompt
	line = line[:min(len(line), enough)]
	return bytes.ContainsAny(line, "`~$%❯>#") && copiedLine.Match(line)
}

// IsBlank reports whether a character is white space or has no width.
func IsBlank(r rune) bool {
	return unicode.IsSpace(r) || r >= utf8.RuneSelf && unicode.Is(unicode.Cf, r)
}

// Trim removes blanks from both ends of a text.
func Trim(s string) string {
	if s != "" && isAlphanumeric(s[0]) && isAlphanumeric(s[len(s)-1]) {
		return s
	}
	return strings.TrimFunc(s, IsBlank)
}

// FirstLine returns the first line of an input that is not blank, trimmed. It reads at most limit
// bytes, and does not wait for a pipe to be closed.
func FirstLine(r io.Reader, limit int64) (string, error) {
	in := bufio.NewReader(NewReader(Limit(r, limit)))
	for {
		line, err := in.ReadBytes('\n')
		ended := errors.Is(err, io.EOF)
		if err != nil && !ended {
			return "", err
		}

		text, bad := Text(line)
		if bad != nil {
			return "", bad
		}
		if first, _, _ := strings.Cut(Trim(string(text)), "\n"); first != "" || ended {
			return Trim(first), nil
		}
	}
}
