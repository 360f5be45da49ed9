package query

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// A later generation of the void's own height usually takes its intents. A node that has skipped that height must not
// call one dropped, or its payer would pay again.
func TestAVoidIntentHasNoStateOnceItsHeightIsSkipped(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := storage.Open(t.TempDir(), storage.Options{})
	must(err)
	defer store.Close()
	recs, err := records.Open(store)
	must(err)
	states, err := store.Bucket("states")
	must(err)
	state, err := ledger.Load(&network.File{Time: 100}, states)
	must(err)

	status := consensus.NewLatestStatus()
	status.Publish(&consensus.Status{State: state})
	rd := &Reader{Config: Config{Node: &view.Node{Engine: status, Records: recs}}}
	void := &records.VoidIntent{ID: intent.ID{1}, Instance: ledger.Instance{Height: 5, Slice: 1}}

	for _, skipped := range []uint64{4, 5, 6} {
		h := ledger.Header{Instance: ledger.Instance{Height: skipped}, Batch: ledger.BlockCID(nil)}
		must(recs.FinishImport(nil, &ledger.Certificate{Body: h.Body()}, "states"))

		got, known, err := rd.unrecordedState(void, &intent.Signed{})
		must(err)
		if want := skipped < void.Instance.Height; known != want {
			t.Errorf("from a state of height %d: got %q, known: %t, want known: %t", skipped, got, known, want)
		}
	}
}
