package userfile

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"

	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
)

// Options say how [Unmarshal] reads a text.
type Options struct {
	Limits
	// Lenient skips unknown fields and nulls, as the answer of a newer node may have them.
	// Otherwise both are refused.
	Lenient bool
	// Typed skips nulls and reads names in any letter case, as a file that is typed may have them.
	Typed bool
}

// Unmarshal reads a text with one JSON value into the zero value that v points to. It refuses a name that occurs
// twice, or that is in another letter case. Every error is an [*Error] that has no name of a Go type.
func Unmarshal(b []byte, v any, o Options) error {
	text, err := Text(b)
	if err != nil {
		return err
	}

	d := NewDecoder(bytes.NewReader(b), o.Limits)
	if err := d.skip(); err != nil {
		return err
	}
	if err := d.End(); err != nil {
		return err
	}

	if err := jsonv2.Unmarshal(text, v, o.forLibrary()); err != nil {
		return located(text, err)
	}
	if o.Lenient && !o.Typed {
		return checkCase(text, v, o)
	}
	return nil
}

// forLibrary returns the options as the library takes them.
func (o Options) forLibrary() jsonv2.Options {
	options := jsonv2.JoinOptions(allowHalfPairs, jsonv2.RejectUnknownMembers(!o.Lenient),
		jsonv2.MatchCaseInsensitiveNames(o.Typed), json.MatchCaseSensitiveDelimiter(true),
		json.FormatDurationAsNano(true), json.FormatByteArrayAsArray(true))
	if o.Lenient || o.Typed {
		return options
	}

	return jsonv2.JoinOptions(options, jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(refuseNull)))
}

// refuseNull returns an error for null, and leaves any other value to the library.
func refuseNull(d *jsontext.Decoder, _ any) error {
	if d.PeekKind() == 'n' {
		return errors.New("it is null; leave it out or give it a value")
	}
	return errors.ErrUnsupported
}

// checkCase returns an error if a name that was skipped as unknown is a field of v in another letter case, since
// other parsers would read it.
func checkCase(text []byte, v any, o Options) error {
	o.Typed = true
	other := reflect.New(reflect.TypeOf(v).Elem()).Interface()

	if jsonv2.Unmarshal(text, other, o.forLibrary()) != nil || !reflect.DeepEqual(v, other) {
		return &Error{Problem: "a name with a capital letter is not a field; write it in lower case"}
	}
	return nil
}

// located turns the library's error about a value into an [*Error].
func located(text []byte, err error) *Error {
	if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok { // Two names differ only in their case.
		found := ErrorAt(text, int(e.ByteOffset), "the field is there twice")
		found.Path = pathOf(e.JSONPointer)
		return found
	}

	e, ok := errors.AsType[*jsonv2.SemanticError](err)
	if !ok {
		return &Error{Problem: err.Error()}
	}

	found := ErrorAt(text, int(e.ByteOffset), "")
	found.Path = pathOf(e.JSONPointer)
	name := e.JSONPointer.LastToken()

	switch isUnknown := errors.Is(e, jsonv2.ErrUnknownName); {
	case isUnknown && hasField(e.GoType, strings.ToLower(name)):
		found.Problem = "this is not a field; write " + strings.ToLower(name)
	case isUnknown:
		found.Problem = "unknown field " + Quote(name)
	case e.JSONValue != nil && (errors.Is(e, strconv.ErrSyntax) || errors.Is(e, strconv.ErrRange)):
		found.Problem = fmt.Sprintf("%s is not a whole number %s, in digits alone",
			Quote(strings.Trim(string(e.JSONValue), `"`)), rangeOf(e.GoType))
	case e.Err == nil || e.JSONKind != '"' && readsText(e.GoType) && e.JSONKind != 0:
		found.Have = kindOf(e.JSONKind)
		found.Problem = fmt.Sprintf("want %s, have %s", wanted(e), found.Have)
	default:
		found.Problem = Explain(e.Err).Error()
	}
	return found
}

// hasField reports whether the library reads a name into a struct.
func hasField(t reflect.Type, name string) bool {
	object, _ := json.Marshal(map[string]any{name: nil})
	return jsonv2.Unmarshal(object, reflect.New(t).Interface(), jsonv2.RejectUnknownMembers(true)) == nil
}

// readsText reports whether a type parses itself from a string.
func readsText(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// rangeOf words the range of an integer type.
func rangeOf(t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case zero.CanUint():
		return fmt.Sprintf("from 0 to %d", uint64(math.MaxUint64)>>(64-t.Bits()))
	case zero.CanInt():
		return fmt.Sprintf("up to %d", int64(math.MaxInt64)>>(64-t.Bits()))
	}
	return "in range"
}

// wanted words the kind of value that an error is about.
func wanted(e *jsonv2.SemanticError) string {
	switch t := e.GoType; {
	case readsText(t), t.Kind() == reflect.String:
		return "a string"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.Struct, t.Kind() == reflect.Map:
		return "an object"
	case t == reflect.TypeFor[[]byte]():
		return "a string in base64"
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		return "a list"
	case e.JSONKind == '0': // The field has the option "string".
		return "a string"
	}
	return "a whole number without quotes"
}

// Explain returns an error that wraps one of encoding/json without the names of Go types.
func Explain(err error) error {
	e, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	kind, _, _ := strings.Cut(e.Value, " ")
	return &Error{Path: e.Field, Problem: "this JSON " + kind + " does not fit here"}
}
