package storage

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/ipfs/go-cid"
)

// maxChanged bounds the blocks that are remembered between two collections to about 10 MB.
const maxChanged = 1 << 17

// changedBlocks has the blocks that may have no pin: those that were stored or unpinned since the last collection, and
// those that it has spared. A block is added after its write.
type changedBlocks struct {
	mu  sync.Mutex
	ids map[cid.Cid]struct{} // ids is nil if any block may lack a pin.
}

func (c *changedBlocks) add(ids ...cid.Cid) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.ids == nil || len(c.ids)+len(ids) > maxChanged {
		c.ids = nil

		return
	}

	for _, id := range ids {
		c.ids[id] = struct{}{}
	}
}

func (c *changedBlocks) swap(next map[cid.Cid]struct{}) map[cid.Cid]struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.ids, next = next, c.ids

	return next
}

// CollectChanged removes what GC would, but visits and counts only the blocks that were stored or unpinned since its
// last call, and a bounded number of those from before the start. It visits all after a failure, and if too many have
// changed. One goroutine calls it.
func (f *IPFS) CollectChanged(ctx context.Context) (res GCResult, err error) {
	if changed := f.blocks.changed.swap(map[cid.Cid]struct{}{}); changed == nil {
		res, err = f.GC(ctx)
	} else {
		f.blocks.rotate()

		err = f.collectAmong(ctx, slices.Collect(maps.Keys(changed)), &res)
	}

	if err != nil {
		f.blocks.changed.swap(nil)

		return res, err
	}

	err = f.sweepNext(ctx, sweptAtOnce, &res)

	return res, err
}

func (f *IPFS) collectAmong(ctx context.Context, ids []cid.Cid, res *GCResult) error {
	for chunk := range slices.Chunk(ids, gcChunk) {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("collect blocks: %w", err)
		}

		stored := slices.DeleteFunc(slices.Clone(chunk), func(id cid.Cid) bool {
			has, err := f.blocks.Blockstore.Has(ctx, id)

			return err == nil && !has // Pruning deletes what it unpins.
		})
		if err := f.collect(ctx, stored, res); err != nil {
			return err
		}
	}

	return nil
}
