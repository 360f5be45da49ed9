package counted

import (
	"strings"
	"testing"
)

func TestRowsAreSortedByTheHeightThatCountsThem(t *testing.T) {
	height := func(row *string) uint64 { return uint64((*row)[0] - '0') }

	for given, want := range map[string]string{
		"":                  "",
		"2a 1b 1c 2d 2e 1f": "2a 2d 2e 1b 1c 1f",
		"0a 1b 2c 0d 3e":    "0a 2c 1b 0d 3e",
	} {
		if got := strings.Join(Sorted(strings.Fields(given), height), " "); got != want {
			t.Errorf("%q: got %q, want %q", given, got, want)
		}
	}
}
