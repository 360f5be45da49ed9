package storage

import (
	"slices"
	"testing"

	"github.com/ipfs/go-cid"
)

// withHistory returns a node that lists the pool's pins, and 200 blocks that another owner pins.
func withHistory(t *testing.T) (*IPFS, []cid.Cid) {
	t.Helper()

	f := newIPFS(t, newHost(t), func(c *IPFSConfig) { c.ListedOwner = "pool" })

	var blocks [][]byte
	for i := range uint64(200) {
		blocks = append(blocks, bytestring(20, i))
	}

	ids, err := f.PutPinned(t.Context(), "height", blocks...)
	check(t, err)

	return f, ids
}

func TestACollectionVisitsOnlyWhatHasChanged(t *testing.T) {
	f, old := withHistory(t)
	collect := func(want GCResult) {
		t.Helper()

		if got, err := f.CollectChanged(t.Context()); got != want || err != nil {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	}

	collect(GCResult{Kept: 2 * len(old)}) // They are new, and they are swept.
	collect(GCResult{})

	_, err := f.Put(t.Context(), bytestring(30, 1))
	check(t, err)
	check(t, f.Pin("pool", old[1]))
	check(t, f.Unpin("height", old[:3]...))
	check(t, f.DeleteUnpinned(t.Context(), old[2]))

	collect(GCResult{Kept: 2, Removed: 1})
	collect(GCResult{Removed: 1})
	collect(GCResult{})
}

func TestThePinsOfTheListedOwnerAreFoundWithoutTheOthers(t *testing.T) {
	f, old := withHistory(t)
	released, err := f.cfg.Store.offlineIPFS() // It keeps no list.
	check(t, err)

	released.cfg.Store = f.cfg.Store
	wantPins := func(maxReads uint64, want ...cid.Cid) {
		t.Helper()

		var got []cid.Cid

		before := f.cfg.Store.Traffic().Reads
		check(t, f.PinsOf("pool", func(id cid.Cid) bool { got = append(got, id); return true }))

		if reads := f.cfg.Store.Traffic().Reads - before; !slices.Equal(got, want) || reads > maxReads {
			t.Errorf("got %v in %d reads, want %v in at most %d", got, reads, want, maxReads)
		}
	}

	check(t, released.Pin("pool", old[0]))
	wantPins(210, old[0])

	check(t, f.Unpin("pool", old[0]))
	check(t, f.Pin("pool", old[1]))
	wantPins(4, old[1])

	check(t, released.Unpin("pool", old[1]))
	check(t, released.Pin("pool", old[2]))

	_, err = f.CollectChanged(t.Context())
	check(t, err)
	wantPins(6, old[2])
	wantPins(4, old[2])
}

func TestASweepGoesOnAfterARestart(t *testing.T) {
	const limit = 60

	f, old := withHistory(t)
	check(t, f.Unpin("height", old[:20]...))

	removed := 0

	for range len(old)/limit + 1 {
		f.sweep = sweep{}
		f.blocks.rotate()
		f.blocks.rotate()

		var got GCResult
		if err := f.sweepNext(t.Context(), limit, &got); err != nil || got.Kept+got.Removed > limit {
			t.Fatalf("got %+v, %v, want at most %d blocks visited", got, err, limit)
		}

		removed += got.Removed
	}

	if removed != 20 || f.sweep.isDone {
		t.Errorf("got %d removed and %+v, want 20 and a sweep that begins again", removed, f.sweep)
	}
}
