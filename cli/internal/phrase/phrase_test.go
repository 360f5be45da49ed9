package phrase_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/phrase"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

func FuzzFind(f *testing.F) {
	f.Add(strings.Repeat("abandon ", 11) + "about\npassphrase")
	f.Fuzz(func(t *testing.T, text string) {
		if key, err := phrase.Find(text, intent.Key{1}); key != nil || !errors.Is(err, usererr.Input) {
			t.Errorf("got %x, %v for another address, want an error about the input", key, err)
		}
	})
}
