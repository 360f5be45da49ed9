package journal

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func FuzzAnEntryOutlivesDamageBeforeIt(f *testing.F) {
	f.Add([]byte("\n{\"id\":\"bafk"))
	f.Add([]byte("null\n\x00\x00"))

	f.Fuzz(func(t *testing.T, damage []byte) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, fileName), damage, 0o600); err != nil {
			t.Fatal(err)
		}

		id := intent.ID{1}
		for _, want := range []Entry{Submitted(id, &intent.Intent{Nonce: 7}), Dropped(id)} {
			if err := Append(dir, want); err != nil {
				t.Fatal(err)
			}

			if got, err := Read(dir); err != nil || !reflect.DeepEqual(got[id], want) {
				t.Errorf("got %+v, %v, want %+v", got[id], err, want)
			}
		}
	})
}
