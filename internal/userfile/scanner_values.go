package userfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// typographicQuotes are what editors and notes make of a double quote.
const typographicQuotes = "“”„"

// atTypographicQuote reports whether the next character is one of typographicQuotes.
func (s *Scanner) atTypographicQuote() bool {
	r, _ := utf8.DecodeRune(s.ahead(utf8.UTFMax))
	return strings.ContainsRune(typographicQuotes, r)
}

// String reads a string. The result is valid until the next call of the scanner.
func (s *Scanner) String() ([]byte, error) {
	if s.next() == '"' {
		b := s.buf[s.pos+1:]
		if n := plainPrefix(b); n < len(b) && b[n] == '"' && n <= s.limits.String {
			s.pos += n + 2
			return b[:n], nil
		}
	}

	if s.Peek() != String {
		return nil, s.Want(string(String))
	}
	_, size := utf8.DecodeRune(s.buf[s.pos:])
	s.pos, s.origin, s.text = s.pos+size, s.origin+size-1, s.text[:0]

	for {
		b := s.ahead(1)
		plain := plainPrefix(b)
		s.text, s.pos = append(s.text, b[:plain]...), s.pos+plain

		switch {
		case len(s.text) > s.limits.String:
			return nil, s.Errorf("the string is too long: the limit is %d bytes", s.limits.String)
		case plain < len(b) && b[plain] == '"':
			s.pos++
			return s.text, nil
		case size > 1 && s.atTypographicQuote():
			s.pos, s.origin = s.pos+size, s.origin+size-1
			return s.text, nil
		case plain == 0:
			if err := s.character(); err != nil {
				return nil, err
			}
		}
	}
}

// plainPrefix returns how many bytes at the start of b stand for themselves in a string.
func plainPrefix(b []byte) int {
	for i, c := range b {
		if c-' ' >= utf8.RuneSelf-' ' || c == '"' || c == '\\' {
			return i
		}
	}
	return len(b)
}

// character adds the next character of a string, which is not plain ASCII, to the text.
func (s *Scanner) character() error {
	b := s.ahead(len(`\ud83d\ude00`))
	r, size := utf8.DecodeRune(b)
	if r == '\\' {
		r, size = unescape(b)
	} else if size > 1 {
		s.origin += size - 1
	}

	if size > 1 {
		s.text, s.pos = utf8.AppendRune(s.text, r), s.pos+size
		return nil
	}

	s.mark()
	switch {
	case r == '\\':
		return s.Errorf(`a backslash begins no escape of JSON; write \\ for a backslash`)
	case r == '\n' || r == '\r':
		return s.Errorf("the line ends inside a string; a quote is missing, or the line was wrapped when it was copied")
	case r < ' ':
		return s.Errorf("a string has the control character %U", r)
	}
	return s.unexpected("a character")
}

// unescape returns the character of the escape at the start of b, and its length. Of an invalid
// escape it returns the backslash alone.
func unescape(b []byte) (r rune, size int) {
	if len(b) > 1 {
		if i := strings.IndexByte(`"\/bfnrt`, b[1]); i >= 0 {
			return rune("\"\\/\b\f\n\r\t"[i]), 2
		}
	}

	const length = len(`\u0000`)
	unit := func(b []byte) rune {
		if len(b) < length || b[0] != '\\' || b[1] != 'u' {
			return -1
		}
		n, err := strconv.ParseUint(string(b[2:length]), 16, 16)
		if err != nil {
			return -1
		}
		return rune(n)
	}

	if r = unit(b); r < 0 {
		return '\\', 1
	}
	if pair := utf16.DecodeRune(r, unit(b[length:])); pair != utf8.RuneError {
		return pair, 2 * length
	}
	return r, length
}

// Word reads a number, true, false or null, and returns its text. The result is valid until the
// next call of the scanner.
func (s *Scanner) Word() ([]byte, error) {
	if kind := s.Peek(); kind != Number && kind != Boolean && kind != Null {
		return nil, s.Want("a value")
	}

	const longest = 100
	b, n := s.ahead(longest), 0
	for n < min(len(b), longest) && (isAlphanumeric(b[n]) || bytes.IndexByte([]byte("+-."), b[n]) >= 0) {
		n++
	}
	if n == longest || !json.Valid(b[:n]) {
		return nil, s.Errorf("this is not a JSON number, true, false or null; text needs double quotes")
	}

	s.text, s.pos = append(s.text[:0], b[:n]...), s.pos+n
	return s.text, nil
}

// appendString appends a text as a JSON string.
func appendString(b, text []byte) []byte {
	b = append(b, '"')
	for _, c := range text {
		switch {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c < ' ':
			b = fmt.Appendf(b, `\u%04x`, c)
		default:
			b = append(b, c)
		}
	}
	return append(b, '"')
}
