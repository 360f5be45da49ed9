package paymenthistory

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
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

func TestARecordCountsOnlyInOneOfTheHomesNetworks(t *testing.T) {
	const serial = "clr-0123456789abcdef-1"

	other := networks.Network{Hash: intent.Hash{1}}

	for network, isValid := range map[intent.Hash]bool{other.Hash: true, {2}: false} {
		r := NewRounds(t.TempDir(), new(intent.Network), other)
		round := Round{Version: RecordVersion, Network: network.String(), ID: paid.RoundOf(serial)}
		round.Debts = map[string]Planned{serial: {Debtor: intent.Key{1}, Creditor: intent.Key{2}}}
		must(r, r.Store(round))

		got, err := r.Find(intent.Key{1}, intent.Key{2}, serial)
		if (err == nil) != isValid || (got.Network == other.String()) != isValid {
			t.Errorf("in the network %s: got %+v, %v, want the debt with its network: %t", network, got, err, isValid)
		}
	}
}
