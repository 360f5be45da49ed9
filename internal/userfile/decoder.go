package userfile

import (
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"encoding/json/jsontext"
)

// Limits bound a JSON text. Reading stops at the first one that is exceeded.
type Limits struct {
	Depth  int // Depth bounds how many lists and objects may lie inside each other.
	Values int // Values bounds the elements of all lists and objects together.
	String int // String bounds the bytes of one string.
}

// A Kind is the type of a JSON value, as errors name it.
type Kind string

// kindOf returns the name of one of the library's kinds.
func kindOf(k jsontext.Kind) Kind {
	return map[jsontext.Kind]Kind{
		'{': "an object", '[': "a list", '"': "a string", '0': "a number",
		't': "true or false", 'f': "true or false", 'n': "null",
	}[k]
}

// allowHalfPairs reads the escape of half a surrogate pair as U+FFFD. The bytes of a string are checked separately.
//
//nolint:gochecknoglobals // It never changes.
var allowHalfPairs = jsontext.AllowInvalidUTF8(true)

// A Decoder reads JSON from a stream, one value at a time, in memory that does not grow with the stream. It adds
// [Limits] to jsontext's decoder, and gives each error its line and column.
type Decoder struct {
	tokens *jsontext.Decoder
	input  *cursor
	limits Limits

	values int
	start  place  // start is where the latest value or name begins.
	text   []byte // text is the latest string.
}

// NewDecoder returns a decoder for a text in UTF-8 or marked UTF-16. The caller bounds the size of r.
func NewDecoder(r io.Reader, limits Limits) *Decoder {
	const escapeLength, maxBlanks = len(`\u0000`), 1 << 20

	input := &cursor{r: newReader(r), place: place{line: 1, column: 1}, limit: escapeLength*limits.String + maxBlanks}

	return &Decoder{tokens: jsontext.NewDecoder(input, allowHalfPairs), input: input, limits: limits}
}

// Errorf returns an [*Error] at the latest value or name.
func (d *Decoder) Errorf(format string, args ...any) error {
	return d.start.errorAt(d.tokens.StackPointer(), fmt.Sprintf(format, args...))
}

// peek returns the kind of the next token, or 0 if there is none, and makes its start the place of errors.
func (d *Decoder) peek() jsontext.Kind {
	kind := d.tokens.PeekKind()
	if kind != 0 {
		d.input.advanceToToken(d.tokens.InputOffset())
		d.start = d.input.place
	}

	return kind
}

// explain turns an error of the library into an [*Error]. An error of the stream stays as it is.
func (d *Decoder) explain(err error) error {
	if errors.Is(err, errLongToken) {
		return d.Errorf("a string or a run of blanks is too long: the limit is %d bytes", d.limits.String)
	}

	if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return d.input.syntaxError(e, d.tokens.StackDepth() == 0 && d.tokens.InputOffset() > 0)
	}

	if errors.Is(err, io.EOF) {
		return &Error{Line: 1, Column: 1, Problem: "the text ends too early: it is empty; is this the right file?"}
	}

	return d.input.cause(err)
}

// want returns the error for a next value that is not what the caller wants.
func (d *Decoder) want(what string) error {
	kind := d.peek()

	token, err := d.tokens.ReadToken()
	if err != nil {
		return d.explain(err)
	}

	if kind == '0' {
		return d.Errorf("want %s, have %.24s without quotes", what, token.String())
	}

	return d.Errorf("want %s, have %s", what, kindOf(kind))
}

// String reads a string. The result is valid until the next call of the decoder.
func (d *Decoder) String() ([]byte, error) {
	if d.peek() != '"' {
		return nil, d.want("a string")
	}

	quoted, err := d.tokens.ReadValue()
	if err != nil {
		return nil, d.explain(err)
	}

	if !utf8.Valid(quoted) {
		return nil, d.Errorf("%s", textNotUTF8)
	}

	d.text, _ = jsontext.AppendUnquote(d.text[:0], quoted) // It only objects to half of a surrogate pair.
	if len(d.text) > d.limits.String {
		return nil, d.Errorf("the string is too long: the limit is %d bytes", d.limits.String)
	}

	return d.text, nil
}

// List reads a list. It calls element for each element, which must read it.
func (d *Decoder) List(element func() error) error {
	if d.peek() != '[' {
		return d.want("a list")
	}

	return d.sequence(']', element)
}

// Object reads an object, which errors call what. It calls member for each member, which must read its value. The name
// is valid until then. Afterwards errors point to the object's start.
func (d *Decoder) Object(what string, member func(name []byte) error) error {
	if d.peek() != '{' {
		return d.want(what + " as an object")
	}

	return d.sequence('}', func() error {
		name, err := d.String()
		if err != nil {
			return err
		}

		return member(name)
	})
}

// sequence reads the elements of a list or an object, from its opening bracket to the closing one.
func (d *Decoder) sequence(closing jsontext.Kind, element func() error) error {
	start := d.start

	if err := d.token(); err != nil {
		return err
	}

	if d.tokens.StackDepth() > d.limits.Depth {
		return d.Errorf("it is nested too deep: the limit is %d levels", d.limits.Depth)
	}

	for kind := d.peek(); kind != closing && kind != 0; kind = d.peek() {
		if err := d.count(); err != nil {
			return err
		}

		if err := element(); err != nil {
			return err
		}
	}

	d.start = start

	return d.token()
}

// token reads the next token.
func (d *Decoder) token() error {
	if _, err := d.tokens.ReadToken(); err != nil {
		return d.explain(err)
	}

	return nil
}

// count counts one more value.
func (d *Decoder) count() error {
	d.values++
	if d.values > d.limits.Values {
		return d.Errorf("there are too many values: the limit is %d", d.limits.Values)
	}

	return nil
}

// skip reads any value within the limits.
func (d *Decoder) skip() error {
	switch d.peek() {
	case '{':
		return d.Object("", func([]byte) error { return d.skip() })
	case '[':
		return d.List(d.skip)
	case '"':
		_, err := d.String()
		return err
	}

	return d.token()
}

// somethingFollows is the problem of a text that goes on after its value.
const somethingFollows = "something follows the JSON value"

// End returns an error if anything but white space is left.
func (d *Decoder) End() error {
	if d.peek() != 0 {
		return d.Errorf(somethingFollows)
	}

	if _, err := d.tokens.ReadToken(); !errors.Is(err, io.EOF) {
		return d.explain(err)
	}

	return nil
}
