package retention

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// absentBlocks holds no block.
type absentBlocks struct{}

func (absentBlocks) Get(context.Context, ledger.CID) ([]byte, error)     { return nil, storage.ErrNotFound }
func (absentBlocks) Unpin(string, ...ledger.CID) error                   { return nil }
func (absentBlocks) DeleteUnpinned(context.Context, ...ledger.CID) error { return nil }

// jumpedRecords has heights 1 to 10 and 91 to 110, of which each took a second.
func jumpedRecords(t *testing.T) *records.Store {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := storage.Open(t.TempDir(), storage.Options{})
	must(err)
	t.Cleanup(func() { must(store.Close()) })
	recs, err := records.Open(store)
	must(err)

	for height := uint64(1); height <= 110; height++ {
		h := ledger.Header{Time: int64(height), Batch: ledger.CID(storage.CIDOf(nil).Bytes())}
		h.Height = height
		c := ledger.Certificate{Body: h.Body()}
		if height == 90 {
			must(recs.FinishImport(nil, &c, "state"))
		} else if height <= 10 || height > 90 {
			must(recs.PutRound(height, &records.Round{Certificate: c, Settlement: records.Settlement{Settled: true}}))
		}
	}
	return recs
}

func TestHeightsBeforeAJumpGoByTheBoundsAlone(t *testing.T) {
	for name, c := range map[string]struct {
		limits Limits
		oldest uint64
	}{
		"no bound":             {Limits{}, 1},
		"a number before it":   {Limits{Heights: 107}, 4},
		"a number within it":   {Limits{Heights: 50}, 91},
		"an age before it":     {Limits{Age: 105 * time.Second}, 5},
		"an age after it":      {Limits{Age: 15 * time.Second}, 95},
		"a tenth too large":    {Limits{Bytes: 180 * mb}, 7},
		"twice the size bound": {Limits{Bytes: 100 * mb}, 98},
	} {
		recs := jumpedRecords(t)

		k, err := New(Config{
			File: &network.File{}, Records: recs, Blocks: absentBlocks{}, Disk: &fakeDisk{used: 200 * mb, free: 9000 * mb},
			Status: func() *consensus.Status { return &consensus.Status{Height: 110} }, Vault: fakeClock{slot: 2000},
			Limits: c.limits, Clock: func() time.Time { return time.Unix(110, 0) }, Logger: slog.New(slog.DiscardHandler),
		})
		if err == nil {
			err = k.Apply(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}

		var got, want []uint64
		for height := uint64(1); height <= 110; height++ {
			if r, _ := recs.Round(height); r != nil {
				got = append(got, height)
			}
			if height >= c.oldest && (height <= 10 || height > 90) {
				want = append(want, height)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got the heights %v, want %v", name, got, want)
		}
	}
}

func TestARetiredHomeDeletesNoHeight(t *testing.T) {
	for moved, want := range map[bool]bool{false: true, true: false} {
		recs := jumpedRecords(t)

		k, err := New(Config{
			File: &network.File{}, Records: recs, Blocks: absentBlocks{}, Vault: fakeClock{slot: 2000},
			Disk:   &fakeDisk{used: 900 * mb, free: 50 * mb}, // The move's file has filled the volume.
			Status: func() *consensus.Status { return &consensus.Status{Height: 110, Moved: moved} },
			Limits: Limits{Bytes: 6000 * mb}, Clock: time.Now, Logger: slog.New(slog.DiscardHandler),
		})
		if err == nil {
			err = k.Apply(t.Context())
		}

		if err != nil {
			t.Fatal(err)
		}

		gaps, err := recs.Deleted()
		if _, got := gaps.Find(1); got != want || err != nil {
			t.Errorf("moved is %t: got the first height deleted: %t, %v, want %t", moved, got, err, want)
		}
	}
}
