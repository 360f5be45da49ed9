package userfile

import (
	"bytes"
	"encoding/json"
	"io"

	"encoding/json/jsontext"
)

// Values returns the JSON values of an input, which stand one after the other or in lists, as
// compact JSON. With an error it returns those before the fault. The caller bounds the size of r.
func Values(r io.Reader, limits Limits) (values []json.RawMessage, _ error) {
	b, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}

	text := Decode(b)
	d := NewDecoder(bytes.NewReader(b), limits)
	read := func() error {
		start := d.input.offset
		if err := d.skip(); err != nil {
			return err
		}

		value := jsontext.Value(text[start:d.tokens.InputOffset()]).Clone()
		err := value.Format(allowHalfPairs)
		values = append(values, value)
		return err
	}

	for kind := d.peek(); kind != 0; kind = d.peek() {
		before, err := len(values), d.count()
		switch {
		case err != nil:
		case kind == '[':
			err = d.List(read)
		default:
			err = read()
		}

		if err != nil {
			return values, err
		}
		if len(values) == before { // An empty list is a value of its own.
			values = append(values, json.RawMessage("[]"))
		}
	}
	return values, d.End()
}
