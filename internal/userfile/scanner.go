package userfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Limits bound a JSON text. Reading stops at the first one that is exceeded.
type Limits struct {
	Depth  int // Depth bounds how many lists and objects may lie inside each other.
	Values int // Values bounds the elements of all lists and objects together.
	String int // String bounds the bytes of one string.
}

// A Kind is the type of a JSON value, as errors name it.
type Kind string

// The kinds. End is the end of the text, and Invalid is anything that begins no value.
const (
	Object  Kind = "an object"
	List    Kind = "a list"
	String  Kind = "a string"
	Number  Kind = "a number"
	Boolean Kind = "true or false"
	Null    Kind = "null"
	End     Kind = "the end"
	Invalid Kind = "no value"
)

// A Scanner reads JSON from a stream, one value at a time, in memory that does not grow with the
// stream. It refuses a name that occurs twice in an object.
//
// Beyond JSON it accepts what copying does to a text: blanks of any kind, colour codes, typographic
// quotes around strings, and code fences and shell prompts around the values.
type Scanner struct {
	r      io.Reader
	err    error // err is the error that ended r, which may be io.EOF.
	limits Limits

	buf []byte
	pos int // pos is the index in buf of the next byte.

	// The next byte is in line, at the column pos-origin+1. Characters of several bytes move origin.
	line, origin int
	// startLine and startColumn are where the latest value or name begins.
	startLine, startColumn int

	values int
	path   []step
	names  []byte // names holds the names seen in the open objects, end to end.
	ends   []int  // ends has the end of each of them in names.
	text   []byte // text is the latest string or number.
}

// A step is the position in an open list or object.
type step struct {
	index    int // index is that of a list's element, or -1.
	from, to int // names[from:to] is the name of an object's member.
}

// bufferSize is how much of a stream a scanner holds. It exceeds what the scanner looks ahead.
const bufferSize = 32 << 10

// NewScanner returns a scanner for a text in UTF-8, UTF-16 or UTF-32. The caller bounds the size of r.
func NewScanner(r io.Reader, limits Limits) *Scanner {
	return &Scanner{r: NewReader(r), limits: limits, buf: make([]byte, 0, bufferSize), line: 1}
}

// ahead returns the buffered bytes, which are at least n unless the stream ends before.
func (s *Scanner) ahead(n int) []byte {
	for len(s.buf)-s.pos < n && s.err == nil {
		kept := copy(s.buf, s.buf[s.pos:])
		s.origin, s.pos = s.origin-s.pos, 0

		var more int
		more, s.err = s.r.Read(s.buf[kept:cap(s.buf)])
		s.buf = s.buf[:kept+more]
	}
	return s.buf[s.pos:]
}

// mark makes the next byte the place of errors.
func (s *Scanner) mark() { s.startLine, s.startColumn = s.line, s.pos-s.origin+1 }

// Errorf returns an [*Error] at the latest value or name. If reading the stream has failed, it
// returns that error.
func (s *Scanner) Errorf(format string, args ...any) error {
	if s.err != nil && !errors.Is(s.err, io.EOF) {
		return s.err
	}

	var path strings.Builder
	for _, st := range s.path {
		name := string(s.names[st.from:st.to])
		switch quoted := Quote(name); {
		case st.index >= 0:
			fmt.Fprintf(&path, "[%d]", st.index)
		case quoted != `"`+name+`"`:
			path.WriteString("." + quoted)
		case name != "":
			path.WriteString("." + name)
		}
	}
	return &Error{Line: s.startLine, Column: s.startColumn, Path: strings.TrimPrefix(path.String(), "."),
		Problem: fmt.Sprintf(format, args...)}
}

// next skips blanks, marks the place and returns the next byte, or 0 at the end.
func (s *Scanner) next() byte {
	if s.pos < len(s.buf) && len(s.path) > 0 {
		if c := s.buf[s.pos]; c > ' ' && c < utf8.RuneSelf {
			s.mark()
			return c
		}
	}
	return s.skipBlanks()
}

// skipBlanks is the general case of next.
func (s *Scanner) skipBlanks() byte {
	for {
		if s.pos == len(s.buf) && len(s.ahead(1)) == 0 {
			s.mark()
			return 0
		}

		switch c := s.buf[s.pos]; {
		case c == ' ' || c == '\t':
			s.pos++
		case c == '\n' || c == '\r':
			if c == '\n' || !bytes.HasPrefix(s.ahead(2), []byte("\r\n")) {
				s.line++
			}

			s.pos++
			s.origin = s.pos
		case (c >= utf8.RuneSelf || c == 0x1b) && s.skipInvisible():
		case len(s.path) == 0 && s.skipCopiedLine():
		default:
			s.mark()
			return c
		}
	}
}

// skipInvisible skips a colour code or a blank that is not ASCII, and reports whether there is one.
func (s *Scanner) skipInvisible() bool {
	const longest = 40 // of a colour code
	b := s.ahead(longest)
	r, size := utf8.DecodeRune(b)

	switch {
	case r == 0x1b:
		at := colourCode.FindIndex(b[:min(len(b), longest)])
		if at == nil || at[0] != 0 {
			return false
		}
		s.pos, s.origin = s.pos+at[1], s.origin+at[1]
	case r == '\ufeff':
		s.pos, s.origin = s.pos+size, s.origin+size
	case IsBlank(r):
		s.pos, s.origin = s.pos+size, s.origin+size-1
	default:
		return false
	}
	return true
}

// skipCopiedLine skips a line with a code fence or a prompt, and reports whether there is one.
func (s *Scanner) skipCopiedLine() bool {
	if c := s.buf[s.pos]; c == '{' || c == '"' {
		return false
	}

	const longest = 4 << 10
	b := s.ahead(longest)
	if end := bytes.IndexAny(b[:min(len(b), longest)], "\r\n"); end >= 0 {
		b = b[:end]
	}
	if len(b) >= longest || !isCopied(b) {
		return false
	}
	s.pos += len(b)
	return true
}

// Peek returns the kind of the next value.
func (s *Scanner) Peek() Kind {
	switch c := s.next(); {
	case c == '"' || c >= utf8.RuneSelf && s.atTypographicQuote():
		return String
	case c == '{':
		return Object
	case c == '[':
		return List
	case c == '-' || isDigit(c):
		return Number
	case bytes.HasPrefix(s.ahead(len("false")), []byte("false")), bytes.HasPrefix(s.ahead(0), []byte("true")):
		return Boolean
	case bytes.HasPrefix(s.ahead(0), []byte("null")):
		return Null
	case len(s.ahead(0)) == 0 && errors.Is(s.err, io.EOF):
		return End
	}
	return Invalid
}

// Want returns the error for a next value that is not what the caller wants.
func (s *Scanner) Want(what string) error {
	kind := s.Peek()
	if kind == End || kind == Invalid {
		return s.unexpected(what)
	}

	err := s.Errorf("want %s, have %s", what, kind)
	if e, ok := errors.AsType[*Error](err); ok {
		e.Have = kind
	}
	return err
}

// unexpected returns the error for the character at the mark. It shows at most that character.
func (s *Scanner) unexpected(want string) error {
	b := s.ahead(utf8.UTFMax)
	r, size := utf8.DecodeRune(b)
	switch {
	case len(b) == 0 && s.values == 0 && len(s.path) == 0:
		return s.Errorf("the text ends too early: it is empty; is this the right file?")
	case len(b) == 0:
		return s.Errorf("the text ends too early; was all of it copied?")
	case r == 0, r == utf8.RuneError && size == 1:
		return s.Errorf("this is not UTF-8 or UTF-16 text; is this the right file?")

	case bytes.HasPrefix(b, []byte(`\rtf`)):
		return s.Errorf("this is rich text (RTF); save it as plain text")
	case r == '/' || r == '#':
		return s.Errorf("JSON has no comments; remove this one")
	case r == '\'' || r == '‘':
		return s.Errorf("JSON has double quotes around names and strings")
	case len(s.path) == 0:
		return s.Errorf("this is not JSON: want %s; is this the right file?", want)
	}
	return s.Errorf("want %s, have %q", want, r)
}

// End returns an error if anything but blanks is left.
func (s *Scanner) End() error {
	if s.Peek() != End {
		return s.Errorf("something follows the JSON value")
	}
	return nil
}

// List reads a list. It calls element for each element, which must read it.
func (s *Scanner) List(element func() error) error {
	if s.next() != '[' {
		return s.Want(string(List))
	}
	return s.sequence(']', func(i int) error {
		s.path[len(s.path)-1].index = i
		return element()
	})
}

// Object reads an object. It calls member for each member, which must read its value. The name is
// valid during that call. Afterwards errors point to the object's start.
func (s *Scanner) Object(member func(name []byte) error) error {
	if s.next() != '{' {
		return s.Want(string(Object))
	}

	base, first := len(s.names), len(s.ends)
	var many map[string]bool
	err := s.sequence('}', func(int) error {
		if s.next() != '"' && s.Peek() != String {
			return s.unexpected("a name in double quotes")
		}
		name, err := s.String()
		if err != nil {
			return err
		}

		twice := s.seen(name, base, first, &many)
		from := len(s.names)
		s.names = append(s.names, name...)
		s.ends = append(s.ends, len(s.names))
		s.path[len(s.path)-1] = step{-1, from, len(s.names)}
		if twice {
			return s.Errorf("the field is there twice")
		}

		line, column := s.startLine, s.startColumn
		if s.next() != ':' {
			return s.unexpected("a colon")
		}
		s.pos++
		s.startLine, s.startColumn = line, column
		return member(s.names[from:])
	})
	if err == nil {
		s.names, s.ends = s.names[:base], s.ends[:first]
	}
	return err
}

// seen reports whether the open object has had a name. Its names start at names[from] and
// ends[first]; those beyond the first few are in many.
func (s *Scanner) seen(name []byte, from, first int, many *map[string]bool) bool {
	const few = 16
	ends := s.ends[first:]
	for _, to := range ends[:min(len(ends), few)] {
		if bytes.Equal(s.names[from:to], name) {
			return true
		}
		from = to
	}

	switch {
	case len(ends) < few:
		return false
	case *many == nil:
		*many = map[string]bool{}
	case (*many)[string(name)]:
		return true
	}
	(*many)[string(name)] = true
	return false
}

// sequence reads the elements of a list or an object, from its opening bracket to the closing one.
func (s *Scanner) sequence(closing byte, element func(i int) error) error {
	if len(s.path) >= s.limits.Depth {
		return s.Errorf("it is nested too deep: the limit is %d levels", s.limits.Depth)
	}
	line, column := s.startLine, s.startColumn
	s.path = append(s.path, step{index: -1})
	s.pos++

	for i := 0; s.next() != closing; i++ {
		if i > 0 {
			if err := s.comma(closing); err != nil {
				return err
			}
		}
		if err := s.count(); err != nil {
			return err
		}

		if err := element(i); err != nil {
			return err
		}
		s.path[len(s.path)-1] = step{index: -1}
	}

	s.pos++
	s.path, s.startLine, s.startColumn = s.path[:len(s.path)-1], line, column
	return nil
}

// count counts one more value.
func (s *Scanner) count() error {
	if s.values++; s.values > s.limits.Values {
		return s.Errorf("there are too many values: the limit is %d", s.limits.Values)
	}
	return nil
}

// comma reads the comma between two elements.
func (s *Scanner) comma(closing byte) error {
	if s.next() != ',' {
		return s.unexpected("a comma or " + strconv.QuoteRune(rune(closing)))
	}
	line, column := s.startLine, s.startColumn
	s.pos++

	if s.next() == closing {
		s.startLine, s.startColumn = line, column
		return s.Errorf("a comma follows the last element; remove it")
	}
	return nil
}

// Value reads any value and appends it to b as strict, compact JSON.
func (s *Scanner) Value(b []byte) ([]byte, error) {
	kind := s.Peek()
	first := len(b) + 1
	comma := func() {
		if len(b) > first {
			b = append(b, ',')
		}
	}

	switch kind {
	case Object:
		b = append(b, '{')
		err := s.Object(func(name []byte) (err error) {
			comma()
			b, err = s.Value(append(appendString(b, name), ':'))
			return err
		})
		return append(b, '}'), err

	case List:
		b = append(b, '[')
		err := s.List(func() (err error) {
			comma()
			b, err = s.Value(b)
			return err
		})
		return append(b, ']'), err

	case String:
		text, err := s.String()
		return appendString(slices.Grow(b, len(text)+2), text), err
	default:
		word, err := s.Word()
		return append(b, word...), err
	}
}
