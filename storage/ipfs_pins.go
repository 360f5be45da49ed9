package storage

import (
	"context"
	"fmt"
	"sync"

	"github.com/ipfs/boxo/blockstore"
	"github.com/ipfs/boxo/datastore/dshelp"
	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
)

const (
	multihashLen = 34  // bytes of a SHA-256 multihash with its two-byte prefix
	gcChunk      = 256 // blocks deleted per hold of the lock, so that puts only wait for milliseconds
)

// Pin protects blocks from garbage collection for owner, whether they are stored yet or not. A block may have many owners.
// Links are not followed: bundles and batches are pinned one by one.
// The pins go to the disk with the store's next commit.
func (f *IPFS) Pin(owner string, ids ...cid.Cid) error {
	batch := f.cfg.Store.Batch()
	if err := f.addPins(batch, owner, ids); err != nil {
		return err
	}
	if err := batch.Defer(); err != nil {
		return fmt.Errorf("pin %d blocks: %w", len(ids), err)
	}
	return nil
}

func (f *IPFS) addPins(batch *Batch, owner string, ids []cid.Cid) error {
	for _, id := range ids {
		key, err := pinKey(owner, id)
		if err != nil {
			return fmt.Errorf("pin %s: %w", id, err)
		}
		batch.Set(f.pins, key, id.Bytes())
		if owner == f.cfg.ListedOwner {
			batch.Set(f.pins, listedKey(owner, id.Hash()), nil)
		}
	}
	return nil
}

// Unpin removes owner's pins. Blocks without another owner are removed by the next garbage collection.
func (f *IPFS) Unpin(owner string, ids ...cid.Cid) error {
	batch := f.cfg.Store.FreeingBatch()
	for _, id := range ids {
		key, err := pinKey(owner, id)
		if err != nil {
			return fmt.Errorf("unpin %s: %w", id, err)
		}
		batch.Delete(f.pins, key)
		if owner == f.cfg.ListedOwner {
			batch.Delete(f.pins, listedKey(owner, id.Hash()))
		}
	}

	defer f.blocks.changed.add(ids...)
	if err := batch.Commit(Buffered); err != nil {
		return fmt.Errorf("unpin %d blocks: %w", len(ids), err)
	}
	return nil
}

// Pinned returns the owners of a block's pins.
func (f *IPFS) Pinned(id cid.Cid) ([]string, error) {
	if err := checkCID(id); err != nil {
		return nil, fmt.Errorf("look for the pins of %s: %w", id, err)
	}
	var owners []string
	err := f.pins.Scan(Range{Prefix: id.Hash(), KeysOnly: true}, func(key, _ []byte) bool {
		owners = append(owners, string(key[multihashLen:]))
		return true
	})
	return owners, err
}

// Pins visits all pins until fn returns false.
func (f *IPFS) Pins(fn func(id cid.Cid, owner string) bool) error {
	return f.pins.Iterate(nil, func(key, value []byte) bool {
		id, err := cid.Cast(value)
		return err != nil || fn(id, string(key[multihashLen:]))
	})
}

func pinKey(owner string, id cid.Cid) ([]byte, error) {
	if len(owner) == 0 || len(owner) > maxOwner {
		return nil, fmt.Errorf("owner %q: 1 to %d bytes", owner, maxOwner)
	}
	if err := checkCID(id); err != nil {
		return nil, err
	}
	return append(append([]byte{}, id.Hash()...), owner...), nil
}

// eachPinned visits every pinned block once.
func (f *IPFS) eachPinned(fn func(cid.Cid) bool) error {
	last := cid.Undef
	return f.Pins(func(id cid.Cid, _ string) bool {
		again := last.Defined() && string(last.Hash()) == string(id.Hash())
		last = id
		return again || fn(id)
	})
}

// announcePinned is eachPinned as a background job.
func (f *IPFS) announcePinned(fn func(cid.Cid) bool) error {
	return f.cfg.Store.jobs.Report("announcing pinned blocks", f.eachPinned(fn))
}

// GCResult is the result of a garbage collection, in blocks.
type GCResult struct{ Kept, Removed int }

// GC removes unpinned blocks that were stored before the last collection began. So blocks that were just put or fetched have
// time to be pinned.
func (f *IPFS) GC(ctx context.Context) (GCResult, error) {
	var res GCResult
	f.blocks.rotate()
	keys, err := f.blocks.AllKeysChan(ctx)
	if err != nil {
		return res, fmt.Errorf("collect blocks: %w", err)
	}

	var chunk []cid.Cid
	for id := range keys {
		if chunk = append(chunk, id); len(chunk) == gcChunk {
			if err := f.collect(ctx, chunk, &res); err != nil {
				return res, err
			}

			chunk = chunk[:0]
		}
	}

	if err := ctx.Err(); err != nil {
		return res, fmt.Errorf("collect blocks: %w", err)
	}

	return res, f.collect(ctx, chunk, &res)
}

// DeleteUnpinned deletes those of the blocks that are not pinned, including recent ones.
func (f *IPFS) DeleteUnpinned(ctx context.Context, ids ...cid.Cid) error {
	for len(ids) > 0 {
		n := min(gcChunk, len(ids))
		if err := f.deleteUnpinned(ctx, ids[:n]); err != nil {
			return fmt.Errorf("delete %d blocks: %w", len(ids), err)
		}
		ids = ids[n:]
	}
	return nil
}

func (f *IPFS) deleteUnpinned(ctx context.Context, ids []cid.Cid) error {
	defer f.gcLock.GCLock(ctx).Unlock(ctx)
	for _, id := range ids {
		owners, err := f.Pinned(id)
		if err != nil {
			return err
		}
		if len(owners) > 0 {
			continue
		}
		if err := f.blocks.DeleteBlock(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

func (f *IPFS) collect(ctx context.Context, chunk []cid.Cid, res *GCResult) error {
	defer f.gcLock.GCLock(ctx).Unlock(ctx)
	for _, id := range chunk {
		pinned := false
		err := f.pins.Scan(Range{Prefix: id.Hash(), KeysOnly: true}, func(_, _ []byte) bool { pinned = true; return false })
		if err != nil {
			return fmt.Errorf("collect blocks: %w", err)
		}

		if pinned {
			res.Kept++
			continue
		}
		if f.blocks.isRecent(id) {
			f.blocks.changed.add(id)
			res.Kept++
			continue
		}

		if err := f.blocks.DeleteBlock(ctx, id); err != nil {
			return fmt.Errorf("collect blocks: %w", err)
		}

		res.Removed++
	}

	return nil
}

// trackedBlocks is the blockstore with the store's checks on writes. It remembers the blocks stored since the collection before
// the last.
type trackedBlocks struct {
	blockstore.Blockstore
	store   *Store
	repair  sync.Mutex   // one damaged block is deleted at a time
	damaged chan cid.Cid // blocks to fetch again
	changed changedBlocks

	mu               sync.Mutex
	recent, previous map[string]struct{}
}

func newTrackedBlocks(b blockstore.Blockstore, s *Store) *trackedBlocks {
	return &trackedBlocks{
		Blockstore: b, store: s, damaged: make(chan cid.Cid, maxDamaged),
		recent: map[string]struct{}{}, previous: map[string]struct{}{},
		changed: changedBlocks{ids: map[cid.Cid]struct{}{}},
	}
}

func (g *trackedBlocks) Put(ctx context.Context, b blocks.Block) error {
	return g.PutMany(ctx, []blocks.Block{b})
}

func (g *trackedBlocks) PutMany(ctx context.Context, list []blocks.Block) error {
	return g.commitWith(ctx, g.store.Batch(), list, commitBuffered)
}

func commitBuffered(batch *Batch) error { return batch.Commit(Buffered) }

// commitWith adds the blocks that are not stored yet to a batch and commits it, so that blocks and their
// pins wait for the disk once. It records them first: a collection in between must not remove them.
func (g *trackedBlocks) commitWith(
	ctx context.Context, batch *Batch, list []blocks.Block, commit func(*Batch) error,
) error {
	if err := g.store.acquireWrite(); err != nil {
		return err
	}
	defer g.store.users.Done()
	g.mu.Lock()
	for _, b := range list {
		g.recent[string(b.Cid().Hash())] = struct{}{}
	}
	g.mu.Unlock()

	var added []cid.Cid
	for _, b := range list {
		stored, err := g.Has(ctx, b.Cid()) // a damaged copy does not count
		if err != nil {
			return err
		}
		if !stored {
			batch.setKey(blockKey(b.Cid()), b.RawData())
			added = append(added, b.Cid())
		}
	}

	defer g.changed.add(added...)
	return commit(batch)
}

// blockKey returns the key under which the blockstore reads a block.
func blockKey(id cid.Cid) []byte {
	return []byte(blocksNamespace + blockstore.BlockPrefix.String() + dshelp.MultihashToDsKey(id.Hash()).String())
}

// DeleteBlock removes a block. That also writes a record, for which a full disk must have room.
func (g *trackedBlocks) DeleteBlock(ctx context.Context, id cid.Cid) error {
	if err := g.store.acquireFreeing(); err != nil {
		return err
	}
	defer g.store.users.Done()
	if g.deferredBlock(id) != nil { // The deletion must not overtake the block.
		if err := g.store.CommitDeferred(Buffered); err != nil {
			return err
		}
	}
	return g.Blockstore.DeleteBlock(ctx, id)
}

func (g *trackedBlocks) rotate() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.previous, g.recent = g.recent, map[string]struct{}{}
}

func (g *trackedBlocks) isRecent(id cid.Cid) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, now := g.recent[string(id.Hash())]
	_, old := g.previous[string(id.Hash())]
	return now || old
}
