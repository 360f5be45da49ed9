package mempool

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// bucketName is the bucket of the pool's records. It is part of the format of a data directory.
const bucketName = "pool"

// A DiskStore is the Disk of a node. Intents that arrive together are stored together, in pages: a write of a key costs the database as much as the
// verification of a tenth of a signature, and several keys an intent were a third of all that a node did for it. A page goes when its last intent
// does; until then it has a record of those that are gone. So an intent that stays for long keeps at most maxPageBytes on disk.
type DiskStore struct {
	store  *storage.Store
	bucket *storage.Bucket

	mu     sync.Mutex
	next   uint64 // page
	pages  map[uint64]*page
	places map[intent.ID]place
}

// Keys of the bucket. Numbers are big-endian, so that pages are loaded in the order in which they were written.
const (
	pagePrefix   = 'p' // page u64 -> pageRecord
	gonePrefix   = 'g' // page u64 -> the intents of the page that are gone, as a bitmap
	bundlePrefix = 'c' // bundle's binary CID, id of its first intent in the record -> bundleRecord
)

// Bounds of a page. Records above storage's threshold go to files whose garbage is collected without a flush, which is not durable enough here.
const (
	maxPage      = 64       // intents, the bits of its bitmap
	maxPageBytes = 12 << 10 // of wire bytes, unless a single intent is larger
)

type pageRecord struct {
	_        struct{} `cbor:",toarray"`
	Received int64    // unix milliseconds
	IDs      idList
	Wires    [][]byte
}

type bundleRecord struct {
	_        struct{} `cbor:",toarray"`
	Received int64    // unix milliseconds
	IDs      idList
	Indexes  []int
}

// An idList encodes as a list of byte strings, like any list of ids.
type idList []intent.ID

// MarshalCBOR implements cbor.Marshaler. The library would copy each array by reflection, byte by byte.
func (l idList) MarshalCBOR() ([]byte, error) {
	views := make([][]byte, len(l))
	for i := range l {
		views[i] = l[i][:]
	}
	return cbor.Marshal(views)
}

// A page counts the intents of a stored page that are still pooled, as bits.
type page struct{ live uint64 }

type place struct {
	page uint64
	bit  uint8
}

// OpenDisk opens the pool's records in a data directory.
func OpenDisk(store *storage.Store) (*DiskStore, error) {
	bucket, err := store.Bucket(bucketName, intoPages)
	if err != nil {
		return nil, fmt.Errorf("opening the pool's records: %w", err)
	}
	return &DiskStore{store: store, bucket: bucket, pages: map[uint64]*page{}, places: map[intent.ID]place{}}, nil
}

func pageKey(kind byte, number uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kind}, number)
}

// Put stores records durably.
func (d *DiskStore) Put(_ context.Context, records []Record) error {
	batch := d.store.Batch()
	var written []uint64
	for rest := records; len(rest) > 0; {
		n, size := 0, 0
		for n < len(rest) && n < maxPage && (n == 0 || rest[n].Received == rest[0].Received && size+len(rest[n].Wire) <= maxPageBytes) {
			size += len(rest[n].Wire)
			n++
		}

		number, err := d.addPage(batch, rest[:n])
		if err != nil {
			return err
		}
		written, rest = append(written, number), rest[n:]
	}

	if err := d.addBundles(batch, records); err != nil {
		return err
	}
	if err := batch.Commit(storage.Durable); err != nil {
		d.unplace(written, records)
		return err
	}
	return nil
}

// addPage adds a page to a write batch, and returns its number.
func (d *DiskStore) addPage(batch *storage.Batch, records []Record) (uint64, error) {
	r := pageRecord{Received: records[0].Received, IDs: make([]intent.ID, len(records)), Wires: make([][]byte, len(records))}
	for i := range records {
		r.IDs[i], r.Wires[i] = records[i].ID, records[i].Wire
	}
	data, err := cbor.Marshal(&r)
	if err != nil {
		return 0, fmt.Errorf("encoding a page of the pool: %w", err)
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	number := d.next
	d.next++
	d.place(number, r.IDs, 0)
	batch.Set(d.bucket, pageKey(pagePrefix, number), data)
	return number, nil
}

// place notes where the intents of a page are, but for those that are gone. The caller holds d.mu.
func (d *DiskStore) place(number uint64, ids []intent.ID, gone uint64) {
	p := &page{}
	for i, id := range ids {
		if gone>>i&1 == 0 {
			p.live |= 1 << i
			d.places[id] = place{number, uint8(i)}
		}
	}
	d.pages[number] = p
}

// unplace forgets pages that could not be written.
func (d *DiskStore) unplace(numbers []uint64, records []Record) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, n := range numbers {
		delete(d.pages, n)
	}
	for _, r := range records {
		delete(d.places, r.ID)
	}
}

// addBundles adds the bundles that carry records to a write batch.
func (d *DiskStore) addBundles(batch *storage.Batch, records []Record) error {
	carried := map[ledger.CID]*bundleRecord{}
	for _, r := range records {
		for _, ref := range r.Bundles {
			b := carried[ref.Bundle]
			if b == nil {
				b = &bundleRecord{Received: ref.Received}
				carried[ref.Bundle] = b
			}
			b.IDs, b.Indexes = append(b.IDs, r.ID), append(b.Indexes, ref.Index)
		}
	}

	for bundle, b := range carried {
		data, err := cbor.Marshal(b)
		if err != nil {
			return fmt.Errorf("encoding a bundle of the pool: %w", err)
		}
		batch.Set(d.bucket, append(bundleKey(bundle), b.IDs[0][:]...), data)
	}
	return nil
}

func bundleKey(bundle ledger.CID) []byte { return append([]byte{bundlePrefix}, bundle...) }

// SetBundles stores the bundles that have come to carry intents. It is not durable: after a crash, intents without a bundle are bundled again.
func (d *DiskStore) SetBundles(records []Record) error {
	batch := d.store.Batch()
	if err := d.addBundles(batch, records); err != nil {
		return err
	}
	return batch.Commit(storage.Buffered)
}

// DeleteWith adds the deletion of records to the caller's write batch. The caller calls done once the batch is committed, and before it deletes
// others.
func (d *DiskStore) DeleteWith(batch *storage.Batch, ids []intent.ID) (done func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	gone := map[uint64]uint64{} // page -> bits
	for _, id := range ids {
		if at, ok := d.places[id]; ok {
			gone[at.page] |= 1 << at.bit
		}
	}

	for number, bits := range gone {
		if live := d.pages[number].live &^ bits; live == 0 {
			batch.Delete(d.bucket, pageKey(pagePrefix, number))
			batch.Delete(d.bucket, pageKey(gonePrefix, number))
		} else {
			batch.Set(d.bucket, pageKey(gonePrefix, number), binary.BigEndian.AppendUint64(nil, ^live))
		}
	}
	return func() { d.deleted(ids, gone) }
}

// deleted notes that intents are no longer on disk.
func (d *DiskStore) deleted(ids []intent.ID, gone map[uint64]uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, id := range ids {
		if at, ok := d.places[id]; ok && gone[at.page]>>at.bit&1 == 1 {
			delete(d.places, id)
		}
	}
	for number, bits := range gone {
		if d.pages[number].live &^= bits; d.pages[number].live == 0 {
			delete(d.pages, number)
		}
	}
}

// DeleteBundles deletes the records of bundles that carry no pooled intent any more. Those that a crash leaves are deleted by the next Load.
func (d *DiskStore) DeleteBundles(bundles []ledger.CID) error {
	batch := d.store.FreeingBatch()
	for _, b := range bundles {
		err := d.bucket.Scan(storage.Range{Prefix: bundleKey(b), KeysOnly: true}, func(k, _ []byte) bool {
			batch.Delete(d.bucket, k)
			return true
		})
		if err != nil {
			return fmt.Errorf("looking for the records of a bundle: %w", err)
		}
	}
	return batch.Commit(storage.Buffered)
}
