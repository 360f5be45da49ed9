package userfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

var errWaits = errors.New("it waits for the end of its input")

// unending returns an input that fails where a pipe would block.
func unending(text string) io.Reader {
	return io.MultiReader(strings.NewReader(text), iotest.ErrReader(errWaits))
}

func TestADocumentEndsWithItsObject(t *testing.T) {
	const object = "{\n \"a\": [true, \"}é\"],\n \"b\": {}\n}"

	options := Options{Limits: Limits{Depth: 5, Values: 100, String: 100}}
	forms := []string{object}

	for _, text := range savedForms(object + "\n") {
		forms = append(forms, text)
	}

	for _, text := range forms {
		var want, got json.RawMessage
		if err := Unmarshal([]byte(text), &want, options); err != nil {
			t.Fatalf("%q: %v", text, err)
		}

		for _, in := range []io.Reader{unending(text), iotest.OneByteReader(unending(text))} {
			b, err := Document(in, 1<<10)
			if err == nil {
				err = Unmarshal(b, &got, options)
			}
			if err != nil || !bytes.Equal(got, want) {
				t.Errorf("%q: got %s, %v, want %s", text, got, err, want)
			}
		}
	}
}

func TestADocumentLeavesItsFaultsToTheParser(t *testing.T) {
	for _, text := range []string{"{} {}", "no JSON\n", "{\"a\": ?}\n", "12\n", "```json\n"} {
		if got, err := Document(unending(text), 100); err != nil || string(got) != text {
			t.Errorf("got %q, %v, want %q", got, err, text)
		}
	}

	if _, err := Document(unending("{\"a\": 1,\n"), 100); !errors.Is(err, errWaits) {
		t.Errorf("half an object: got %v, want %v", err, errWaits)
	}
	if _, err := Document(unending(strings.Repeat(" ", 101)), 100); err == nil || errors.Is(err, errWaits) {
		t.Errorf("a long input: got %v, want it refused", err)
	}
}

// FuzzDocument checks that no object is cut short, however it arrives.
func FuzzDocument(f *testing.F) {
	f.Add([]byte("{\n\"a\": [1e3, null, \"\\u00e9}\"]\n}\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := Document(iotest.OneByteReader(bytes.NewReader(b)), 1<<10)

		options := Options{Limits: Limits{Depth: 20, Values: 1000, String: 1000}}
		if err != nil || !json.Valid(b) || b[0] != '{' || Unmarshal(b, new(json.RawMessage), options) != nil {
			return
		}

		if want := bytes.TrimSpace(b); !bytes.Equal(got, want) {
			t.Fatalf("got %q, want %q", got, want)
		}
	})
}
