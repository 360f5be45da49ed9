package ceremony

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/keys"
)

func TestSlicesSlowDownWhenTheEleventhMemberIsAdded(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, key := t.TempDir(), func(b byte) string { return intent.Key{b}.String() }
	f, err := (&Options{
		Name: "large", ProgramID: key(1), Cluster: "devnet", FeeOwner: key(2), Mints: []string{"USD:" + key(3) + ":6"},
		Window: 30 * time.Second, Now: time.Unix(1_800_000_000, 0),
	}).Draft()
	must(err)
	draft, card := filepath.Join(dir, "draft.json"), filepath.Join(dir, "card.json")
	must(write(draft, f.DraftJSON(DraftNotice)))

	for n, want := range []int64{100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 250} {
		name := fmt.Sprint("member", n)
		k, err := keys.Create(filepath.Join(dir, name))
		must(err)
		c, err := NewCard(k, name, 1, nil)
		must(err)
		must(write(card, c.JSON()))

		f, err := AddCards(draft, []string{card})
		must(err)
		if f.Params.Slice != want {
			t.Fatalf("%d members: got slice_ms %d, want %d", n+1, f.Params.Slice, want)
		}
	}
}
