package mempool

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// DeleteWith adds the deletion of records to the caller's write batch; it skips those that are deleted already. The caller calls done once the batch is
// committed, and before it deletes others.
func (d *DiskStore) DeleteWith(batch *storage.Batch, records []Location) (done func()) {
	gone := map[pageID]uint64{} // bits
	for _, at := range records {
		gone[at.page()] |= at.mask()
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	for page, bits := range gone {
		pageKey, goneKey := page.keys()
		switch live := d.live[page]; {
		case live&bits == 0:
		case live&^bits == 0:
			batch.Delete(d.bucket, pageKey)
			batch.Delete(d.bucket, goneKey)
		default:
			batch.Set(d.bucket, goneKey, binary.BigEndian.AppendUint64(nil, ^live|bits))
		}
	}
	return func() { d.deleted(gone) }
}

// deleted notes that records are no longer on disk.
func (d *DiskStore) deleted(gone map[pageID]uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for page, bits := range gone {
		if d.live[page] &^= bits; d.live[page] == 0 {
			delete(d.live, page)
		}
	}
}

// Delete deletes what is left of intents that the pool has forgotten, and the records of bundles that carry no pooled intent any more. An intent's
// record is left if it was pooled while the write that ends the intent was under way. Delete is not durable.
func (d *DiskStore) Delete(records []Location, bundles []ledger.CID) error {
	batch := d.Store.FreeingBatch()
	for _, b := range bundles {
		err := d.bucket.Scan(storage.Range{Prefix: bundleKey(b), KeysOnly: true}, func(k, _ []byte) bool {
			batch.Delete(d.bucket, k)
			return true
		})
		if err != nil {
			return fmt.Errorf("looking for the records of a bundle: %w", err)
		}
	}

	done := d.DeleteWith(batch, records)
	if err := batch.Commit(storage.Buffered); err != nil {
		return err
	}
	done()
	return nil
}
