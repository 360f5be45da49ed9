package network

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"
)

// The clients in JavaScript and Python read the same variants.
func TestEveryVariantOfTheFileHasItsHash(t *testing.T) {
	var vectors struct {
		File     json.RawMessage
		Variants []struct{ Name, Replace, With, Hash string }
	}

	for _, name := range []string{"network.json", "network-variants.json"} {
		text, err := os.ReadFile("../docs/spec/vectors/" + name)
		if err := errors.Join(err, json.Unmarshal(text, &vectors)); err != nil {
			t.Fatal(err)
		}
	}

	var original bytes.Buffer
	if err := json.Compact(&original, vectors.File); err != nil || len(vectors.Variants) == 0 {
		t.Fatalf("got %v and %d variants, want some", err, len(vectors.Variants))
	}

	for _, v := range vectors.Variants {
		text := strings.Replace(original.String(), v.Replace, v.With, 1)
		if text == original.String() {
			t.Errorf("%s: want %s in the file", v.Name, v.Replace)
		}

		f, err := Parse([]byte(text))
		if err != nil {
			t.Errorf("%s: got %v, want a network", v.Name, err)
		} else if got := f.Hash().String(); got != v.Hash {
			t.Errorf("%s: got the hash %s, want %s", v.Name, got, v.Hash)
		}
	}
}
