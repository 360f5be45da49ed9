package userfile

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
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

// Unmarshal reads a text with one JSON value into the value that v points to. It differs from
// json.Unmarshal in what a [Scanner] accepts and refuses, and in that names must match exactly.
// Every error is an [*Error] that has the place, and no name of a Go type.
func Unmarshal(b []byte, v any, o Options) error {
	const slack = 64 // With it a small text fits into the buffer together with its end.
	b = Decode(b)
	s := &Scanner{r: bytes.NewReader(b), limits: o.Limits, buf: make([]byte, 0, min(len(b)+slack, bufferSize)), line: 1}

	d := decoder{Scanner: s, Options: o, fields: map[reflect.Type]map[string]field{}}
	if err := d.value(reflect.ValueOf(v).Elem(), false); err != nil {
		return err
	}
	return s.End()
}

// A decoder fills Go values from a scanner.
type decoder struct {
	*Scanner
	Options
	fields map[reflect.Type]map[string]field
}

// A field is a field of a struct. It is quoted if its tag has the option "string".
type field struct {
	index  []int
	quoted bool
}

// value reads the next value into v.
func (d *decoder) value(v reflect.Value, quoted bool) error {
	if d.Peek() == Null {
		if !d.Lenient && !d.Typed {
			return d.Errorf("it is null; leave it out or give it a value")
		}
		_, err := d.Word()
		return err
	}

	switch own := v.Addr().Interface().(type) {
	case json.Unmarshaler:
		return d.leaf(own)
	case encoding.TextUnmarshaler:
		text, err := d.String()
		if err == nil {
			err = d.wrap(own.UnmarshalText(text))
		}
		return err
	case *[]byte:
		if d.Peek() != String {
			return d.Want("a string in base64")
		}
		return d.leaf(own)
	}

	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return d.value(v.Elem(), quoted)
	case reflect.Struct:
		return d.structure(v)
	case reflect.Map:
		return d.mapping(v)

	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
		return d.List(func() error {
			v.Grow(1)
			v.SetLen(v.Len() + 1)
			return d.value(v.Index(v.Len()-1), false)
		})
	default:
		return d.scalar(v, quoted)
	}
}

// wrap gives an error the place of the latest value.
func (d *decoder) wrap(err error) error {
	if err != nil {
		return d.Errorf("%v", Explain(err))
	}
	return nil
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

// leaf leaves the next value to encoding/json.
func (d *decoder) leaf(into any) error {
	b, err := d.Value(nil)
	if err != nil {
		return err
	}
	if raw, ok := into.(*json.RawMessage); ok {
		*raw = b
		return nil
	}
	return d.wrap(json.Unmarshal(b, into))
}

// structure reads an object into a struct.
func (d *decoder) structure(v reflect.Value) error {
	fields, ok := d.fields[v.Type()]
	if !ok {
		fields = fieldsOf(v.Type())
		d.fields[v.Type()] = fields
	}

	var seen []string
	return d.Object(func(text []byte) error {
		name := string(text)
		if _, ok := fields[name]; !ok {
			name = strings.ToLower(name)
		}

		switch f, ok := fields[name]; {
		case ok && name != string(text) && !d.Typed:
			return d.Errorf("this is not a field; write %s", name)
		case ok && slices.Contains(seen, name):
			return d.Errorf("the field is there twice")
		case ok:
			seen = append(seen, name)
			return d.value(v.FieldByIndex(f.index), f.quoted)
		case !d.Lenient:
			return d.Errorf("unknown field %s", Quote(string(text)))
		}

		_, err := d.Value(nil)
		return err
	})
}

// fieldsOf returns the fields of a struct by their JSON names. Embedded structs must not be
// pointers, and have no tag.
func fieldsOf(t reflect.Type) map[string]field {
	fields := map[string]field{}
	for _, f := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.IsExported() && !f.Anonymous && name != "-" {
			fields[cmp.Or(name, f.Name)] = field{f.Index, strings.Contains(options, "string")}
		}
	}
	return fields
}

// mapping reads an object into a map whose keys are strings.
func (d *decoder) mapping(v reflect.Value) error {
	v.Set(reflect.MakeMap(v.Type()))
	return d.Object(func(name []byte) error {
		key, element := reflect.ValueOf(string(name)).Convert(v.Type().Key()), reflect.New(v.Type().Elem()).Elem()
		err := d.value(element, false)
		v.SetMapIndex(key, element)
		return err
	})
}

// scalar reads a value that has no parts.
func (d *decoder) scalar(v reflect.Value, quoted bool) error {
	switch {
	case v.Kind() == reflect.String:
		text, err := d.String()
		v.SetString(string(text))
		return err
	case v.CanInt() || v.CanUint():
		return d.integer(v, quoted)
	case v.Kind() == reflect.Bool && d.Peek() != Boolean:
		return d.Want(string(Boolean))
	}
	return d.leaf(v.Addr().Interface())
}

// integer reads a whole number that fits into v. If it is quoted, it stands in a string.
func (d *decoder) integer(v reflect.Value, quoted bool) error {
	read := d.Word
	if quoted {
		read = d.String
	} else if d.Peek() != Number {
		return d.Want("a whole number without quotes")
	}
	text, err := read()
	if err != nil {
		return err
	}

	bits := v.Type().Bits()
	most := uint64(math.MaxUint64) >> (64 - bits)
	want := fmt.Sprintf("from 0 to %d", most)
	if v.CanUint() {
		var n uint64
		n, err = strconv.ParseUint(string(text), 10, bits)
		v.SetUint(n)
	} else {
		var n int64
		n, err = strconv.ParseInt(string(text), 10, bits)
		v.SetInt(n)
		want = fmt.Sprintf("up to %d", most/2)
	}

	if err != nil {
		return d.Errorf("%s is not a whole number %s, in digits alone", Quote(string(text)), want)
	}
	return nil
}
