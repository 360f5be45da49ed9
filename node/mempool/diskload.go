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

// Load reads all records: the durable ones and then those of gossip pages, each in the order in which they were written. An intent can have
// several. Load is called once, before the other methods.
func (d *DiskStore) Load(fn func(Record) error) error {
	if err := d.Store.CommitDeferred(storage.Buffered); err != nil {
		return err
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	bundles, err := d.loadBundles()
	if err != nil {
		return fmt.Errorf("reading the bundles of the pool: %w", err)
	}

	lostBundles, err := d.restoreBundles(bundles)
	if err != nil {
		return fmt.Errorf("restoring the bundles of the pool: %w", err)
	}

	refs := map[intent.ID][]Ref{}
	for _, b := range bundles {
		if lostBundles[b.bundle] {
			continue // its intents get a new bundle, and its record is stale
		}
		for i, id := range b.IDs {
			refs[id] = append(refs[id], Ref{Bundle: b.bundle, Index: b.Indexes[i], Received: b.Received})
		}
	}

	lost, err := d.loadPages(func(r Record) error {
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
func (d *DiskStore) loadPages(fn func(Record) error) (lost []pageID, err error) {
	err = d.eachPage(0, func(page pageID, data []byte) error {
		var p pageRecord
		if err := cbor.Unmarshal(data, &p); err != nil {
			return err
		}
		return d.loadPage(page, &p, fn)
	})
	if err != nil {
		return nil, err
	}

	bundles := &bundleCache{read: d.ReadBundle}
	err = d.eachPage(gossipPage, func(page pageID, data []byte) error {
		err := d.loadGossipPage(page, data, bundles, fn)
		if errors.Is(err, errLostBundle) {
			lost, err = append(lost, page), nil
		}
		return err
	})
	return lost, err
}

// eachPage visits the pages of a kind, 0 or gossipPage, until fn fails.
func (d *DiskStore) eachPage(kind pageID, fn func(page pageID, data []byte) error) error {
	first, _ := kind.keys()
	var bad error
	err := d.bucket.Iterate(first[:1], func(k, v []byte) bool {
		if len(k) != len(first) {
			bad = storage.ErrCorrupted
			return false
		}
		number := pageID(binary.BigEndian.Uint64(k[1:]))
		d.next = max(d.next, number+1)
		bad = fn(kind|number, v)
		return bad == nil
	})
	return errors.Join(err, bad)
}

// loadPage hands the intents of a page to fn, but for those that are gone.
func (d *DiskStore) loadPage(page pageID, p *pageRecord, fn func(Record) error) error {
	_, goneKey := page.keys()
	gone, err := d.bucket.Get(goneKey)
	if err != nil {
		return err
	}
	if len(p.IDs) > maxPage || len(p.Wires) != len(p.IDs) || gone != nil && len(gone) != 8 {
		return storage.ErrCorrupted
	}

	if d.live[page] = firstBits(len(p.IDs)); gone != nil {
		d.live[page] &^= binary.BigEndian.Uint64(gone)
	}
	for i, id := range p.IDs {
		if at := locate(page, i); d.live[page]&at.mask() != 0 {
			if err := fn(Record{ID: id, Received: p.Received, Wire: p.Wires[i], Location: at}); err != nil {
				return err
			}
		}
	}
	return nil
}

// loadGossipPage is loadPage for a page whose wire bytes are in a bundle.
func (d *DiskStore) loadGossipPage(page pageID, data []byte, bundles *bundleCache, fn func(Record) error) error {
	var p gossipPageRecord
	if err := cbor.Unmarshal(data, &p); err != nil {
		return err
	}
	wires, err := bundles.wires(ledger.CID(p.Bundle), p.Indexes)
	if err != nil {
		return err
	}

	return d.loadPage(page, &pageRecord{Received: p.Received, IDs: p.IDs, Wires: wires}, func(r Record) error {
		r.Bundles = []Ref{{Bundle: bundles.cid, Index: p.Indexes[r.Location%maxPage], Received: p.BundleReceived}}
		return fn(r)
	})
}

// errLostBundle means that the block of a gossip page is missing or damaged, as a loss of power can leave it. Those of its intents that were
// acknowledged have a durable record too.
var errLostBundle = errors.New("the bundle is not on disk")

// A bundleCache holds the last bundle that was read: its pages follow each other.
type bundleCache struct {
	read func(ledger.CID) ([]byte, error)
	cid  ledger.CID
	all  [][]byte
}

// wires returns the wire bytes of some of a bundle's intents.
func (c *bundleCache) wires(cid ledger.CID, indexes []int) ([][]byte, error) {
	if cid != c.cid {
		if err := c.load(cid); err != nil {
			return nil, fmt.Errorf("bundle %s: %w", cid, err)
		}
	}

	out := make([][]byte, len(indexes))
	for i, index := range indexes {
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
func (d *DiskStore) deleteStale(lost []pageID, bundles []storedBundle, unused map[intent.ID][]Ref) error {
	batch := d.Store.FreeingBatch()
	for _, page := range lost {
		pageKey, goneKey := page.keys()
		batch.Delete(d.bucket, pageKey)
		batch.Delete(d.bucket, goneKey)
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
