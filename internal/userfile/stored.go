package userfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"encoding/json/jsontext"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	utf "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// This file reads what a home keeps, and keys and passphrases. These must open with the values that they always had,
// so no result may change, and no form is added. See docs/decisions/0068-bytes-do-not-say-their-code-page.md.

var (
	// colourCode matches what sets a terminal's colours.
	colourCode = regexp.MustCompile("\x1b\\[[0-9;]{0,30}[mK]")
	// storedToken matches a JSON string in plain or typographic quotes, or a character that is not ASCII.
	storedToken = regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"?|[“”„]((?:[^"“”„\\\n]|\\.)*)["“”„]|[^\x00-\x7f]`)
)

// StoredText is [Text] for a stored file. It also reads UTF-16 without a mark, UTF-32 and Windows-1252. Colour codes
// are removed, and lines with a code fence or a shell prompt are emptied. A binary file is an [*Error].
func StoredText(b []byte) ([]byte, error) {
	b = withLineFeeds(DecodeStored(b))
	if err := checkNotBinary(b); err != nil {
		return nil, err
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

// StoredJSON returns a stored JSON object in the form that [Unmarshal] reads. It drops what [StoredText] drops, and
// replaces typographic quotes around strings, and blanks between values. Values are never read as Windows-1252.
func StoredJSON(b []byte) []byte {
	var out []byte

	for line := range bytes.Lines(withoutColours(withLineFeeds(DecodeStored(b)))) {
		if isCopied(bytes.TrimLeftFunc(line, IsBlank)) {
			line = line[len(bytes.TrimSuffix(line, []byte("\n"))):]
		}

		out = append(out, storedToken.ReplaceAllFunc(line, plainToken)...)
	}

	d := jsontext.NewDecoder(bytes.NewReader(out), allowHalfPairs)
	if d.SkipValue() == nil && isCopied(out[d.InputOffset():]) { // A prompt follows in the line of the last brace.
		_, rest, _ := bytes.Cut(out[d.InputOffset():], []byte("\n"))
		return append(out[:d.InputOffset()], rest...)
	}

	return out
}

// plainToken returns a match of storedToken as JSON has it.
func plainToken(token []byte) []byte {
	switch first, size := utf8.DecodeRune(token); {
	case IsBlank(first):
		return []byte(" ")
	case first == '"' || size == len(token):
		return token
	}

	return storedToken.ReplaceAll(token, []byte(`"$1"`))
}

// DecodeStored is [Decode] for a stored file.
func DecodeStored(b []byte) []byte {
	if wide := wideEncoding(b); wide != nil {
		b, _ = wide.NewDecoder().Bytes(b) // The decoder replaces what is invalid, and cannot fail.
	}

	return bytes.TrimLeft(b, "\ufeff")
}

// wideEncoding returns the UTF-16 or UTF-32 encoding of a text that begins with head, or nil.
// Without a byte order mark, two ASCII characters give UTF-16 away.
func wideEncoding(head []byte) encoding.Encoding {
	var h [4]byte

	switch n := copy(h[:], head); {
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

// FromWindows returns a line that is not UTF-8 as Windows-1252 means it. It returns other lines as they are.
func FromWindows(line []byte) []byte {
	if !utf8.Valid(line) {
		line, _ = charmap.Windows1252.NewDecoder().Bytes(line) // Five bytes have no character, and become U+FFFD.
	}

	return line
}

// withoutColours removes a terminal's colour codes.
func withoutColours(b []byte) []byte {
	if bytes.IndexByte(b, escape) < 0 {
		return b
	}

	return colourCode.ReplaceAll(b, nil)
}

// FirstLine returns the first line of a file with a secret that is not blank, trimmed. It reads the forms of
// [StoredText] and at most limit bytes, and does not wait for a pipe to be closed.
func FirstLine(r io.Reader, limit int64) (string, error) {
	in := bufio.NewReader(Limit(r, limit))

	head, err := in.Peek(utf8.UTFMax)
	if err != nil {
		in = bufio.NewReader(io.MultiReader(bytes.NewReader(head), failing{err: err}))
	}

	if wide := wideEncoding(head); wide != nil {
		in = bufio.NewReader(wide.NewDecoder().Reader(in))
	}

	for {
		line, err := in.ReadBytes('\n')

		ended := errors.Is(err, io.EOF)
		if err != nil && !ended {
			return "", err
		}

		text, err := StoredText(line)
		if err != nil {
			return "", err
		}

		if first, _, _ := strings.Cut(Trim(string(text)), "\n"); first != "" || ended {
			return Trim(first), nil
		}
	}
}
