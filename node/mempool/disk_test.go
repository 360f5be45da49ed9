package mempool

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

func openStore(t *testing.T) *storage.Store {
	t.Helper()
	s, err := storage.Open(t.TempDir(), storage.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// loaded opens the pool's records as a start of the node does.
func loaded(t *testing.T, s *storage.Store) (*DiskStore, map[intent.ID]Record) {
	t.Helper()
	d, err := OpenDisk(s)
	must(t, err)
	got := map[intent.ID]Record{}
	must(t, d.Load(func(r Record) error {
		if _, twice := got[r.ID]; twice {
			t.Errorf("record %s is loaded twice", r.ID)
		}
		got[r.ID] = r
		return nil
	}))
	return d, got
}

func record(n, size int, bundles ...Ref) Record {
	return Record{ID: sha256.Sum256(fmt.Append(nil, n)), Received: int64(n / 100), Wire: make([]byte, size), Bundles: bundles}
}

// TestTheDiskHasWhatThePoolHas stores, deletes and restarts at random, and compares the disk with a map.
func TestTheDiskHasWhatThePoolHas(t *testing.T) {
	store, random, want, next := openStore(t), rand.New(rand.NewPCG(1, 2)), map[intent.ID]Record{}, 0
	d, _ := loaded(t, store)
	for step := range 200 {
		switch random.IntN(5) {
		case 0, 1: // a list of its own, or one that came in a bundle
			var list []Record
			bundle := ledger.BlockCID(fmt.Append(nil, step))

			for i := range 1 + random.IntN(200) {
				next++
				r := record(next, random.IntN(400))
				if step%2 == 0 {
					r.Bundles = []Ref{{Bundle: bundle, Index: i, Received: int64(step)}}
				}
				list, want[r.ID] = append(list, r), r
			}
			must(t, d.Put(t.Context(), list))

		case 2, 3: // a settled height
			batch, ids := store.Batch(), slices.Collect(maps.Keys(want))
			ids = ids[:random.IntN(len(ids)+1)]
			done := d.DeleteWith(batch, append(ids, intent.ID{1})) // a height takes intents that the pool does not know, too
			if random.IntN(4) == 0 {
				continue // the write failed
			}
			must(t, batch.Commit(storage.Buffered))
			done()
			for _, id := range ids {
				delete(want, id)
			}

		case 4:
			var got map[intent.ID]Record
			if d, got = loaded(t, store); !reflect.DeepEqual(got, want) {
				t.Fatalf("step %d: got %d records, want %d, or their contents differ", step, len(got), len(want))
			}
		}
	}
}

func TestABundleTakesFewKeys(t *testing.T) {
	d, _ := loaded(t, openStore(t))
	list := make([]Record, intent.MaxListLen)
	for i := range list {
		list[i] = record(i, 300, Ref{Bundle: ledger.BlockCID(nil), Index: i})
		list[i].Received = 1
	}
	must(t, d.Put(t.Context(), list))

	keys, size := 0, 0
	must(t, d.bucket.Iterate(nil, func(k, v []byte) bool {
		keys, size = keys+1, size+len(k)+len(v)
		return true
	}))
	if keys > 8 || size/len(list) > 380 {
		t.Errorf("256 intents of 300 bytes: got %d keys and %d bytes each, want at most 8 and 380", keys, size/len(list))
	}
}

func TestBundlesOfPooledIntents(t *testing.T) {
	store := openStore(t)
	d, _ := loaded(t, store)
	a, b := record(1, 10), record(2, 10)
	must(t, d.Put(t.Context(), []Record{a, b}))
	first, second := Ref{Bundle: ledger.BlockCID([]byte("1")), Index: 3, Received: 9}, Ref{Bundle: ledger.BlockCID([]byte("2")), Received: 10}
	must(t, d.SetBundles([]Record{{ID: a.ID, Bundles: []Ref{first}}, {ID: b.ID, Bundles: []Ref{second}}}))

	d, got := loaded(t, store)
	if !slices.Equal(got[a.ID].Bundles, []Ref{first}) || !slices.Equal(got[b.ID].Bundles, []Ref{second}) {
		t.Errorf("got bundles %v and %v, want %v and %v", got[a.ID].Bundles, got[b.ID].Bundles, first, second)
	}
	batch := store.Batch()
	done := d.DeleteWith(batch, []intent.ID{a.ID, b.ID})
	must(t, batch.Commit(storage.Buffered))
	done()

	must(t, d.DeleteBundles([]ledger.CID{first.Bundle}))
	loaded(t, store) // deletes the other bundle's record, which a crash left
	must(t, d.bucket.Iterate(nil, func(k, _ []byte) bool { t.Errorf("key %x is left, want none", k); return true }))
}

// TestTheFirstSchemaIsMigrated: a node that is updated keeps the intents that it has acknowledged.
func TestTheFirstSchemaIsMigrated(t *testing.T) {
	store := openStore(t)
	old, err := store.Bucket(bucketName)
	must(t, err)
	want := map[intent.ID]Record{}
	for n := range 100 {
		r := record(n, n)
		want[r.ID] = r
		data, err := cbor.Marshal(struct {
			Received int64
			Wire     []byte
		}{r.Received, r.Wire})
		must(t, err)
		must(t, old.Set(append([]byte{'i'}, r.ID[:]...), data, storage.Buffered))
		must(t, old.Set(append([]byte{'b'}, r.ID[:]...), []byte("places"), storage.Buffered))
	}

	if _, got := loaded(t, store); !reflect.DeepEqual(got, want) {
		t.Errorf("got %d records, want the %d of the first schema", len(got), len(want))
	}
}
