package wallet_test

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A test chain that was reset has the same vault at the same endpoint, with other entries.
func TestOpeningCorrectsANoteThatLacksTheEntry(t *testing.T) {
	dir := t.TempDir()

	for _, opened := range []uint64{98, 99} {
		_, client := start(t)
		a := begin(t, client, 33)
		w := a.w.Remembering(dir)

		_, err := w.OpenEntries(a.ctx, key(1), a.mint, []intent.Key{a.owner(opened)})
		must(t, err)

		got, err := w.Account(a.ctx, a.owner(99), a.mint)
		must(t, err)

		if want := opened == 99; got.Open != want {
			t.Errorf("after opening an entry for wallet %d: got open %t, want %t", opened, got.Open, want)
		}
	}
}
