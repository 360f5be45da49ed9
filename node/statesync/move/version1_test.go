package move

import (
	"bytes"
	"os"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// Release 0.10.0 has written the file, for an only member that had confirmed a payment of height 2.
func TestAFileOfVersion1BringsItsOpenHeight(t *testing.T) {
	f := sure(network.Parse(sure(os.ReadFile("testdata/network.json"))))
	home := newHome(t)

	_, info, err := new(Options).In(home, f, bytes.NewReader(sure(os.ReadFile("testdata/version1.move"))), words)
	if err != nil || info.Height != 1 {
		t.Fatalf("got %+v, %v, want the state of height 1", info, err)
	}

	if _, loss, err := records.Silence(home.DataDir()); err != nil || loss.Waiver != records.Carried {
		t.Errorf("got %+v, %v, want a carried vote log", loss, err)
	}

	store := sure(storage.Open(home.DataDir(), storage.Options{}))
	defer store.Close()

	if got, err := sure(records.Open(store)).EncodedSlice(ledger.Instance{Height: 2, Slice: 1}); got == nil {
		t.Errorf("got no slice of height 2, %v, want its certificate", err)
	}
}
