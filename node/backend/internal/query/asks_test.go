package query

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func FuzzAskCursor(f *testing.F) {
	f.Add(intent.ID{1}.String(), false)
	f.Add("18446744073709551615-3-"+intent.ID{1}.String(), true)
	f.Fuzz(func(t *testing.T, text string, byPrice bool) {
		want, err := parseAskCursor(text, byPrice)
		if err != nil {
			return
		}

		if got, err := parseAskCursor(askCursor(want, byPrice), byPrice); err != nil || got != want {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	})
}
