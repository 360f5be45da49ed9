package move

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
)

// A sample is a small move file.
type sample struct {
	file    []byte
	network *network.File
}

func samples(t *testing.T) map[string]sample {
	t.Helper()

	current, f := fileOfHome(t, 0)
	sealed, _, _ := bytes.Cut(current, []byte(movefile.Magic))
	old := sure(network.Parse(sure(os.ReadFile("testdata/network.json"))))

	return map[string]sample{
		"version 2":                 {file: current, network: f},
		"version 1":                 {file: sure(os.ReadFile("testdata/version1.move")), network: old},
		"version 1 without a state": {file: slices.Concat(sealed, []byte(noState)), network: f},
	}
}

func TestNoPrefixOfAFilePassesTheCheck(t *testing.T) {
	for name, s := range samples(t) {
		t.Run(name, func(t *testing.T) {
			if name == "version 1" { // Its snapshot takes long to check.
				needs.Time(t)
			}

			for end := range len(s.file) + 1 {
				if err := CheckLength(bytes.NewReader(s.file[:end])); (err == nil) != (end == len(s.file)) {
					t.Errorf("%d of %d bytes: got %v, want only the whole file to pass", end, len(s.file), err)
				}
			}
		})
	}
}

func TestNoPrefixOfAFileMovesIn(t *testing.T) {
	needs.Time(t)

	for name, s := range samples(t) {
		home := newHome(t)

		for end := range len(s.file) {
			// The options and the kinds of ends alternate, since each attempt can make a database.
			options := Options{WithoutHistory: end%2 == 0}
			rest := []error{io.EOF, io.EOF, io.ErrNoProgress}[end%3]
			cut := io.MultiReader(bytes.NewReader(s.file[:end]), iotest.ErrReader(rest))

			_, _, err := options.In(home, s.network, cut, words)
			if left := sure(filepath.Glob(filepath.Join(home.Home, "*", "*"))); err == nil || len(left) > 0 {
				t.Fatalf("%s, %d of %d bytes: got %v and %q, want an error and an empty home",
					name, end, len(s.file), err, left)
			}
		}

		if _, _, err := new(Options).In(home, s.network, bytes.NewReader(s.file), words); err != nil {
			t.Errorf("%s: got %v, want the whole file to move in", name, err)
		}
	}
}
