package paymenthistory

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func FuzzAnImportedRecordStaysInTheHome(f *testing.F) {
	n := new(intent.Network)

	for _, id := range []string{"0123456789abcdef", "../outside"} {
		f.Add(fmt.Appendf(nil, `{"version":1,"network":%q,"round":%q,"debts":{"clr-0123456789abcdef-1":{"open":"5"}}}`,
			n.Hash, id))
	}

	f.Fuzz(func(t *testing.T, text []byte) {
		home := t.TempDir()
		path := filepath.Join(home, "record.json")

		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}

		r := NewRounds(home, n)
		if r.Import(path) != nil {
			return
		}

		stored := r.Store(r.imported[0])

		got, err := NewRounds(home, n).All()
		if want := r.imported[0].Debts; stored != nil || err != nil || len(got) != len(want) {
			t.Errorf("got %v, %v, %v, want %v", got, stored, err, want)
		}
	})
}
