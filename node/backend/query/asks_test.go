package query

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func FuzzAskCursor(f *testing.F) {
	mints := []intent.Mint{{Mint: intent.Key{1}}, {Mint: intent.Key{2}}}
	f.Add(intent.ID{1}.String(), false, "")
	f.Add("18446744073709551615-3-"+intent.ID{1}.String(), true, "")
	f.Add("2.1.5-3-"+intent.ID{1}.String(), true, "tokens")
	f.Add("1.3.5-3-"+intent.ID{1}.String(), true, "tokens")
	f.Fuzz(func(t *testing.T, text string, byPrice bool, goods string) {
		filter := wire.AskFilter{ByPrice: byPrice, Goods: wire.Goods(goods)}
		want, err := parseAskCursor(text, filter, mints)
		if err != nil || text == "" {
			return
		}

		if got, err := parseAskCursor(askCursor(want, filter, mints), filter, mints); err != nil || got != want {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	})
}
