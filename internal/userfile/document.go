package userfile

import (
	"bytes"
	"errors"
	"io"
	"unicode/utf8"
)

// documentDepth exceeds the depth that any reader of a document accepts.
const documentDepth = 64

// Document returns the bytes of an input with one JSON object, of at most limit bytes. It does not wait for a pipe to
// be closed: it returns all that has arrived once the object is whole, or a line cannot be part of one.
func Document(r io.Reader, limit int64) ([]byte, error) {
	var text []byte

	r = Limit(r, limit)
	part := make([]byte, bufferSize)

	for {
		n, err := r.Read(part)
		text = append(text, part[:n]...)

		switch {
		case err != nil && !errors.Is(err, io.EOF):
			return nil, err
		case errors.Is(err, io.EOF), needsNoMore(text):
			return text, nil
		}
	}
}

// needsNoMore reports whether a text has a whole object, or something else before the end of a line. It scans a copy,
// because a scanner looks ahead, and would wait for a stream.
func needsNoMore(text []byte) bool {
	if len(text) < utf8.UTFMax && bytes.IndexByte(text, 0) >= 0 { // Its encoding is not known yet.
		return false
	}

	limits := Limits{Depth: documentDepth, Values: len(text), String: len(text)}
	s := NewScanner(bytes.NewReader(Decode(text)), limits)
	isObject := s.Peek() == Object
	_, err := s.Value(nil)

	return (isObject && err == nil) || bytes.ContainsAny(s.ahead(bufferSize), "\r\n")
}
