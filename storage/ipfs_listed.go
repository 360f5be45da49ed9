package storage

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ipfs/go-cid"
)

// Pins are sorted by their blocks. Those of IPFSConfig.ListedOwner have a second key: 0xff, the owner, 0 and the
// multihash. That key without a multihash states that the list has been made. The values are empty, and so every
// release's Pins skips them.
//
// Only the pin itself protects a block. An older release can leave the list with a key too many, which PinsOf deletes,
// or with one too few, which the sweep after a start adds.

func listedKey(owner string, multihash []byte) []byte {
	return slices.Concat([]byte{0xff}, []byte(owner), []byte{0}, multihash)
}

// PinsOf visits the blocks that an owner pins, until fn returns false. For IPFSConfig.ListedOwner it can miss those
// that an older release has pinned, until CollectChanged has swept them.
func (f *IPFS) PinsOf(owner string, fn func(cid.Cid) bool) error {
	if !f.hasList(owner) {
		return f.scanPinsOf(owner, fn)
	}

	var failed error

	prefix := listedKey(owner, nil)
	stale := f.cfg.Store.FreeingBatch()

	err := f.pins.Scan(Range{Prefix: prefix, From: listedKey(owner, []byte{0})}, func(key, _ []byte) bool {
		var value []byte
		if value, failed = f.pins.Get(slices.Concat(key[len(prefix):], []byte(owner))); failed != nil {
			return false
		}

		id, err := cid.Cast(value)
		if err != nil {
			stale.Delete(f.pins, key)
		}

		return err != nil || fn(id)
	})

	_ = stale.Commit(Buffered) // What a full disk leaves is deleted the next time.

	return errors.Join(err, failed)
}

func (f *IPFS) scanPinsOf(owner string, fn func(cid.Cid) bool) error {
	return f.Pins(func(id cid.Cid, by string) bool { return by != owner || fn(id) })
}

// hasList reports whether an owner's pins are listed. It makes the list if that is due and the disk takes it.
func (f *IPFS) hasList(owner string) bool {
	if owner != f.cfg.ListedOwner {
		return false
	}

	isMade, err := f.pins.Has(listedKey(owner, nil))

	return err == nil && (isMade || f.listPins() == nil)
}

// listPins reads all pins, and completes the list.
func (f *IPFS) listPins() error {
	owner := f.cfg.ListedOwner
	if owner == "" {
		return nil
	}

	batch := f.cfg.Store.Batch()
	batch.Set(f.pins, listedKey(owner, nil), nil)

	err := f.scanPinsOf(owner, func(id cid.Cid) bool {
		batch.Set(f.pins, listedKey(owner, id.Hash()), nil)

		return true
	})
	if err != nil {
		return fmt.Errorf("list the pins of %s: %w", owner, err)
	}

	return batch.Commit(Buffered)
}
