package rollcall

import (
	"log/slog"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/storage"
)

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyGrowingCountsWaitToBeStored(t *testing.T) {
	log := slog.New(slog.DiscardHandler)

	store, err := storage.Open(t.TempDir(), storage.Options{Logger: log})
	must(t, err)

	defer store.Close()

	d, _ := openDisk(store, log)

	wantAfterCrash := func(when string, want record) {
		t.Helper()

		if _, got := openDisk(store, log); !reflect.DeepEqual(got, want) {
			t.Fatalf("%s: got %+v, want %+v", when, got, want)
		}
	}

	absent := record{Counts: []liveness.Count{{Key: intent.Key{1}, Since: 5, Missed: time.Hour, Counted: time.Hour}}}
	must(t, d.update(absent))
	wantAfterCrash("within the hour", record{})

	d.storedAt = d.storedAt.Add(-storeEvery)
	must(t, d.update(absent))
	wantAfterCrash("after an hour", absent)

	must(t, d.update(record{}))
	wantAfterCrash("after the member's return", record{})

	signs := record{Remover: liveness.Remover{Signed: []liveness.Removal{{Key: intent.Key{1}}}}}
	for range 2 {
		signs.Remover.Signed[0].Term.Made++

		must(t, d.update(signs))
		wantAfterCrash("before an approval", signs)
	}

	bucket, err := store.Bucket(bucketName)
	must(t, err)
	must(t, bucket.Set([]byte(recordKey), []byte(`{"epoch": 3, "counts": 1}`), storage.Buffered))
	wantAfterCrash("after damage", record{})
}

func TestTheFloorNeedsEveryPastCommittee(t *testing.T) {
	file, _ := consensustest.NewNetwork(t, 7, func(*network.File) {})

	change := func(at int64, members int) ledger.Certificate {
		h := ledger.Header{Time: at, Members: file.Members[:members], Batch: ledger.BlockCID(nil), VRFProof: []byte{}}
		h.Height = 1

		return ledger.Certificate{Body: h.Body()}
	}
	proved := ledger.Epochs{change(100, 6), change(200, 5)}
	c := &Caller{Config: Config{File: file, Epochs: func(uint32, uint64) (ledger.Epochs, error) { return proved, nil }}}

	want := []liveness.PastCommittee{{Weight: 7, Ended: 100}, {Weight: 6, Ended: 200}}
	if got, err := c.pastCommittees(2, 9); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}

	if got, err := c.pastCommittees(3, 9); err == nil {
		t.Errorf("got %v, want an error while the last change is not proved", got)
	}
}
