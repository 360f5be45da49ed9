package mempool

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// Load reads all records, in the order in which they were written. It is called once, before the other methods.
func (d *DiskStore) Load(fn func(Record) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	gone, err := d.loadGone()
	if err != nil {
		return fmt.Errorf("reading which intents of the pool are gone: %w", err)
	}
	bundles, err := d.loadBundles()
	if err != nil {
		return fmt.Errorf("reading the bundles of the pool: %w", err)
	}

	refs := map[intent.ID][]Ref{}
	for _, b := range bundles {
		for i, id := range b.IDs {
			refs[id] = append(refs[id], Ref{Bundle: b.bundle, Index: b.Indexes[i], Received: b.Received})
		}
	}

	lost, err := d.loadPages(gone, func(r Record) error {
		r.Bundles = append(r.Bundles, refs[r.ID]...)
		delete(refs, r.ID)
		return fn(r)
	})
	if err != nil {
		return fmt.Errorf("reading the intents of the pool: %w", err)
	}
	if len(lost) > 0 {
		d.Logger.Warn("gossiped bundles are missing on disk, as after a loss of power; the node gets their intents from its peers again", "pages", len(lost))
	}
	return d.deleteStale(lost, bundles, refs)
}

// loadGone reads which intents of each page are gone, as bits.
func (d *DiskStore) loadGone() (gone map[uint64]uint64, err error) {
	gone = map[uint64]uint64{}
	var bad error
	err = d.bucket.Iterate([]byte{gonePrefix}, func(k, v []byte) bool {
		if len(k) != 9 || len(v) != 8 {
			bad = storage.ErrCorrupted
			return false
		}
		gone[binary.BigEndian.Uint64(k[1:])] = binary.BigEndian.Uint64(v)
		return true
	})
	return gone, errors.Join(err, bad)
}

// A storedBundle is the record of a bundle with its key.
type storedBundle struct {
	bundleRecord
	bundle ledger.CID
	key    []byte
}

func (d *DiskStore) loadBundles() (list []storedBundle, err error) {
	var bad error
	err = d.bucket.Iterate([]byte{bundlePrefix}, func(k, v []byte) bool {
		b := storedBundle{key: k}
		if bad = cbor.Unmarshal(v, &b.bundleRecord); bad != nil {
			return false
		}
		if len(k) <= 1+len(intent.ID{}) || len(b.IDs) != len(b.Indexes) {
			bad = storage.ErrCorrupted
			return false
		}

		b.bundle = ledger.CID(k[1 : len(k)-len(intent.ID{})])
		list = append(list, b)
		return true
	})
	return list, errors.Join(err, bad)
}

// loadPages hands the intents that are not gone to fn, and returns the pages whose bundles are lost.
func (d *DiskStore) loadPages(gone map[uint64]uint64, fn func(Record) error) (lost []uint64, err error) {
	bundles := &bundleCache{read: d.ReadBundle}
	var bad error
	err = d.bucket.Iterate([]byte{pagePrefix}, func(k, v []byte) bool {
		if len(k) != 9 {
			bad = storage.ErrCorrupted
			return false
		}
		number := binary.BigEndian.Uint64(k[1:])
		d.next = number + 1

		if bad = d.loadPage(number, v, gone[number], bundles, fn); errors.Is(bad, errLostBundle) {
			lost, bad = append(lost, number), nil
		}
		return bad == nil
	})
	return lost, errors.Join(err, bad)
}

// loadPage hands the intents of a page to fn, but for those that are gone.
func (d *DiskStore) loadPage(number uint64, data []byte, gone uint64, bundles *bundleCache, fn func(Record) error) error {
	var p pageRecord
	err := cbor.Unmarshal(data, &p)
	if err == nil && p.Bundle != nil {
		p.Wires, err = bundles.wires(p.Bundle)
	}
	if err != nil {
		return err
	}
	if len(p.IDs) > maxPage || len(p.Wires) != len(p.IDs) || len(p.Received) != len(p.IDs) {
		return storage.ErrCorrupted
	}

	d.live[number] = firstBits(len(p.IDs)) &^ gone
	for i, id := range p.IDs {
		r := Record{ID: id, Received: p.Received[i], Wire: p.Wires[i], Location: locate(number, i)}
		if gone&r.Location.mask() != 0 {
			continue
		}
		if p.Bundle != nil {
			r.Bundles = []Ref{{Bundle: bundles.cid, Index: p.Bundle.Indexes[i], Received: p.Bundle.Received}}
		}
		if err := fn(r); err != nil {
			return err
		}
	}
	return nil
}

// errLostBundle means that a page's bundle is missing or damaged. A loss of power before their common flush can leave the page without the block.
// The page's intents were not pooled then, so none was acknowledged.
var errLostBundle = errors.New("the bundle is not on disk")

// A bundleCache holds the last bundle that was read: its pages follow each other.
type bundleCache struct {
	read func(ledger.CID) ([]byte, error)
	cid  ledger.CID
	all  [][]byte
}

// wires returns the wire bytes of a page's intents.
func (c *bundleCache) wires(b *pageBundle) ([][]byte, error) {
	if cid := ledger.CID(b.CID); cid != c.cid {
		if err := c.load(cid); err != nil {
			return nil, fmt.Errorf("bundle %s: %w", cid, err)
		}
	}

	out := make([][]byte, len(b.Indexes))
	for i, index := range b.Indexes {
		if index < 0 || index >= len(c.all) {
			return nil, storage.ErrCorrupted
		}
		out[i] = c.all[index]
	}
	return out, nil
}

func (c *bundleCache) load(cid ledger.CID) error {
	block, err := c.read(cid)
	if errors.Is(err, storage.ErrNotFound) || err == nil && ledger.BlockCID(block) != cid {
		return errLostBundle
	}
	if err != nil {
		return err
	}
	c.cid = cid
	c.all, err = intent.SplitList(block)
	return err
}

// deleteStale deletes what a crash has left: lost pages, and the records of bundles that carry no pooled intent. unused has the intents that are not pooled.
func (d *DiskStore) deleteStale(lost []uint64, bundles []storedBundle, unused map[intent.ID][]Ref) error {
	batch := d.Store.FreeingBatch()
	for _, number := range lost {
		batch.Delete(d.bucket, pageKey(pagePrefix, number))
		batch.Delete(d.bucket, pageKey(gonePrefix, number))
	}
	for _, b := range bundles {
		if !slices.ContainsFunc(b.IDs, func(id intent.ID) bool { return unused[id] == nil }) {
			batch.Delete(d.bucket, b.key)
		}
	}

	if err := batch.Commit(storage.Buffered); err != nil {
		return fmt.Errorf("deleting stale records of the pool: %w", err)
	}
	return nil
}
