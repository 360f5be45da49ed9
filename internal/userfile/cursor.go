package userfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"encoding/json/jsontext"
)

// A place is a position in a text. Both numbers count from 1.
type place struct{ line, column int }

// errorAt returns an error at the place, in the value that a pointer names.
func (p place) errorAt(pointer jsontext.Pointer, problem string) *Error {
	return &Error{Line: p.line, Column: p.column, Path: pathOf(pointer), Problem: problem}
}

// pathOf returns a JSON pointer as in members[0].weight, without a name that may be a secret.
func pathOf(pointer jsontext.Pointer) string {
	var path strings.Builder

	for name := range pointer.Tokens() {
		_, notIndex := strconv.ParseUint(name, 10, 32)

		switch quoted := Quote(name); {
		case notIndex == nil:
			path.WriteString("[" + name + "]")
		case quoted != `"`+name+`"`:
			path.WriteString("." + quoted)
		default:
			path.WriteString("." + name)
		}
	}

	return strings.TrimPrefix(path.String(), ".")
}

// errLongToken ends a stream in which the library would buffer more than a cursor's limit.
var errLongToken = errors.New("the token is too long")

// A cursor is a reader that finds the lines and columns of offsets, which is all that the library reports.
type cursor struct {
	r     io.Reader
	err   error // err is the error that has ended r, which may be io.EOF.
	limit int   // limit bounds ahead when more is read.

	// place is that of the byte at offset. ahead has the bytes from there on that have been read, and lies in buffer.
	place
	offset        int64
	ahead, buffer []byte
	followsCR     bool
}

// Read implements io.Reader.
func (c *cursor) Read(b []byte) (n int, err error) {
	if len(c.ahead) > c.limit {
		return 0, errLongToken
	}

	n, c.err = c.r.Read(b)
	c.buffer = append(append(c.buffer[:0], c.ahead...), b[:n]...)
	c.ahead = c.buffer

	return n, c.err
}

// cause returns the error of the stream without the library's wrapping, or else err.
func (c *cursor) cause(err error) error {
	if c.err != nil && errors.Is(err, c.err) {
		return c.err
	}

	return err
}

// advance moves the cursor to an offset that has been read.
func (c *cursor) advance(offset int64) {
	n := min(max(int(offset-c.offset), 0), len(c.ahead))

	for _, b := range c.ahead[:n] {
		switch {
		case b == '\n' && c.followsCR:
		case b == '\n' || b == '\r':
			c.place = place{line: c.line + 1, column: 1}
		case utf8.RuneStart(b):
			c.column++
		}

		c.followsCR = b == '\r'
	}

	c.ahead = c.ahead[n:]
	c.offset += int64(n)
}

// advanceToToken moves the cursor to the start of the token that follows an offset.
func (c *cursor) advanceToToken(offset int64) {
	n := max(int(offset-c.offset), 0)
	for n < len(c.ahead) && (c.ahead[n] <= ' ' || c.ahead[n] == ',' || c.ahead[n] == ':') {
		n++
	}

	c.advance(c.offset + int64(n))
}

// syntaxError returns the library's error with its place, and names the usual causes. followsValue reports whether a
// whole value has been read, and no other has begun.
func (c *cursor) syntaxError(e *jsontext.SyntacticError, followsValue bool) *Error {
	const enough = 200 // to recognise a prompt

	_, _ = io.CopyN(io.Discard, c, enough) // The error may lie at the end of what has been read.

	at := min(max(int(e.ByteOffset-c.offset), 0), len(c.ahead))
	before := c.ahead[bytes.LastIndexAny(c.ahead[:at], "\r\n")+1 : at]
	problem := syntaxProblem(e, before, c.ahead[at:], followsValue)

	c.advance(e.ByteOffset)

	return c.errorAt(e.JSONPointer, problem)
}

// syntaxProblem words a syntax error, given the text from there on and the latest part of its line before it.
func syntaxProblem(e *jsontext.SyntacticError, before, rest []byte, followsValue bool) string {
	const typographicQuotes = "“”„‘’"

	r, size := utf8.DecodeRune(rest)
	line, _, _ := bytes.Cut(rest, []byte("\n"))
	next := bytes.TrimSpace(rest[size:])

	switch {
	case errors.Is(e, jsontext.ErrDuplicateName):
		return "the field is there twice"
	case errors.Is(e, io.ErrUnexpectedEOF):
		return "the text ends too early; was all of it copied?"
	case isCopied(line):
		return copiedProblem(line)
	case r == 0, r == escape, r == utf8.RuneError && size == 1:
		return checkText(rest[:size]).Problem

	case strings.ContainsRune(typographicQuotes, r), bytes.ContainsAny(before, typographicQuotes[:len("“”„")]):
		return `a typographic quote stands where JSON needs a plain one; write "`
	case r >= utf8.RuneSelf && IsBlank(r):
		return fmt.Sprintf("%U is a no-break space or another invisible character; replace it by a plain space", r)
	case r == '\n' || r == '\r':
		return "the line ends inside a string; a quote is missing, or the line was wrapped when it was copied"
	case r == '/' || r == '#':
		return "JSON has no comments; remove this one"
	case r == '\'':
		return "JSON has double quotes around names and strings"
	case r == '\\':
		return `a backslash begins no escape of JSON; write \\ for a backslash`
	case r == ',' && (bytes.HasPrefix(next, []byte("}")) || bytes.HasPrefix(next, []byte("]"))):
		return "a comma follows the last element; remove it"
	case e.JSONPointer == "" && followsValue:
		return somethingFollows
	case e.JSONPointer == "":
		return fmt.Sprintf("this is not JSON: %v; is this the right file?", e.Err)
	}

	return fmt.Sprintf("this is not JSON: %v", e.Err)
}
