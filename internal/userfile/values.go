package userfile

import (
	"encoding/json"
	"io"
)

// Values returns the JSON values of an input, which stand one after the other or in lists, as
// strict JSON. With an error it returns those before the fault. The caller bounds the size of r.
func Values(r io.Reader, limits Limits) ([]json.RawMessage, error) {
	s := NewScanner(r, limits)
	var values []json.RawMessage
	read := func() error {
		value, err := s.Value(nil)
		if err == nil {
			values = append(values, value)
		}
		return err
	}

	for kind := s.Peek(); kind != End; kind = s.Peek() {
		before, err := len(values), s.count()
		switch {
		case err != nil:
		case kind == List:
			err = s.List(read)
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
	return values, nil
}
