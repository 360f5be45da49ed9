package paid

import (
	"strings"
	"testing"
)

func FuzzParseCredits(f *testing.F) {
	for _, cell := range []string{"", "3", "3 0", "cn-1 cn-2 3000000 7000000", "cn-1 3E+06 0"} {
		f.Add(cell)
	}

	f.Fuzz(func(t *testing.T, cell string) {
		want, err := ParseCredits(cell)
		if err != nil || want.Credited == 0 || strings.Contains(cell, ",") {
			return
		}

		if got, err := ParseCredits(strings.Join(want.CreditWords(), " ")); err != nil || got != want {
			t.Errorf("%q after a round trip: got %+v and %v, want %+v", cell, got, err, want)
		}
	})
}
