package userfile

import (
	"bytes"
	"errors"
	"io"

	"encoding/json/jsontext"
)

// documentPart is how much of a document is read at once.
const documentPart = 32 << 10

// Document returns the bytes of an input with one JSON object, of at most limit bytes. It does not wait for a pipe to
// be closed: it returns all that has arrived once the object is whole, or a line cannot be part of one.
func Document(r io.Reader, limit int64) ([]byte, error) {
	var text []byte

	r = Limit(r, limit)
	part := make([]byte, documentPart)

	for {
		n, err := r.Read(part)
		text = append(text, part[:n]...)

		switch {
		case err != nil && !errors.Is(err, io.EOF):
			return nil, err
		case errors.Is(err, io.EOF), canStopReading(text):
			return text, nil
		}
	}
}

// canStopReading reports whether more input cannot help. That is so if the text begins with a complete JSON object.
// It is also so after a syntax error or a value of another kind, once that line has ended.
func canStopReading(text []byte) bool {
	text = Decode(text)
	d := jsontext.NewDecoder(bytes.NewReader(text), allowHalfPairs)
	isObject := d.PeekKind() == '{'
	err := d.SkipValue()

	end := d.InputOffset()
	if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		end = e.ByteOffset
	}

	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return false
	case isObject && err == nil:
		return true
	}

	return bytes.ContainsAny(text[end:], "\r\n")
}
