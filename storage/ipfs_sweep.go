package storage

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/ipfs/boxo/blockstore"
	"github.com/ipfs/boxo/datastore/dshelp"
	"github.com/ipfs/go-cid"
	"github.com/ipfs/go-datastore"
)

// An earlier process can have left blocks without a pin, and pins that are not listed. So after a start the collections
// sweep all blocks, each a part of them. The place is stored, so that a node which often restarts also reaches the end.

const (
	// sweptAtOnce is how many blocks one collection sweeps, in about 0.1 s. A million take a day.
	sweptAtOnce = 8192
	// sweepBucket has, under sweepKey, the key of the next block to sweep.
	sweepBucket = "sweep"
	sweepKey    = "next"
)

// A sweep is the progress of this process. It is done once it has gone from the first block to the last.
type sweep struct{ hasSeenFirst, isDone bool }

// sweepNext collects among at most a number of further blocks.
func (f *IPFS) sweepNext(ctx context.Context, limit int, res *GCResult) error {
	if f.sweep.isDone {
		return nil
	}

	place, err := f.cfg.Store.Bucket(sweepBucket)
	if err != nil {
		return err
	}

	from, err := place.Get([]byte(sweepKey))
	if err != nil {
		return err
	}

	ids, next, err := f.blocksFrom(from, limit)
	if err != nil {
		return fmt.Errorf("sweep blocks: %w", err)
	}

	if err := f.collectAmong(ctx, ids, res); err != nil {
		return err
	}

	batch := f.cfg.Store.FreeingBatch()
	batch.Set(place, []byte(sweepKey), next)

	if err := f.listPinsAmong(batch, ids); err != nil {
		return err
	}

	if err := batch.Commit(Buffered); err != nil {
		return err
	}

	f.sweep.hasSeenFirst = f.sweep.hasSeenFirst || len(from) == 0
	f.sweep.isDone = f.sweep.hasSeenFirst && next == nil

	return nil
}

// blocksFrom returns at most a number of blocks from a key on, and the key of the next one, if there is one.
func (f *IPFS) blocksFrom(from []byte, limit int) (ids []cid.Cid, next []byte, _ error) {
	all := &Bucket{store: f.cfg.Store, name: "blocks", prefix: []byte(blocksNamespace + blockstore.BlockPrefix.String())}

	err := all.Scan(Range{From: from, KeysOnly: true}, func(key, _ []byte) bool {
		if len(ids) == limit {
			next = bytes.Clone(key)
		} else if hash, err := dshelp.DsKeyToMultihash(datastore.NewKey(string(key))); err == nil {
			ids = append(ids, cid.NewCidV1(cid.DagCBOR, hash))
		}

		return next == nil
	})

	return ids, next, err
}

// listPinsAmong adds the listed owner's pins of some blocks to its list.
func (f *IPFS) listPinsAmong(batch *Batch, ids []cid.Cid) error {
	for _, id := range ids {
		isPinned, err := f.pins.Has(slices.Concat([]byte(id.Hash()), []byte(f.cfg.ListedOwner)))
		if err != nil {
			return err
		}

		if isPinned {
			batch.Set(f.pins, listedKey(f.cfg.ListedOwner, id.Hash()), nil)
		}
	}

	return nil
}
