package storage

import (
	"context"
	"time"

	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	format "github.com/ipfs/go-ipld-format"

	"github.com/phantom-paradox/paradox/internal/backoff"
)

const (
	// maxDamaged bounds the damaged blocks that wait to be fetched again. Others are fetched when needed.
	maxDamaged = 1024
	// refetchPause follows a failed fetch of a damaged block.
	refetchPause = time.Second
)

// Get returns a block that matches its CID. It deletes one that does not, and reports it as absent.
func (g *trackedBlocks) Get(ctx context.Context, id cid.Cid) (blocks.Block, error) {
	if data := g.deferredBlock(id); data != nil {
		return blocks.NewBlockWithCid(data, id)
	}

	b, err := g.Blockstore.Get(ctx, id)
	if err != nil || intact(b) {
		return b, err
	}

	g.repair.Lock()
	defer g.repair.Unlock()
	if b, err = g.Blockstore.Get(ctx, id); err != nil || intact(b) { // another reader has dealt with it
		return b, err
	}
	g.store.damage.add(g.store.log, "unreadable blocks are deleted, and fetched again if a peer has them", "cid", id)
	if err := g.DeleteBlock(ctx, id); err != nil {
		return nil, err
	}

	g.fetchAgain(id)
	return nil, format.ErrNotFound{Cid: id}
}

// Has reports whether a block is stored and intact.
func (g *trackedBlocks) Has(ctx context.Context, id cid.Cid) (bool, error) {
	_, err := g.Get(ctx, id)
	if format.IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

// GetSize returns the size of a block, which bitswap asks for before it offers one.
func (g *trackedBlocks) GetSize(ctx context.Context, id cid.Cid) (int, error) {
	if data := g.deferredBlock(id); data != nil {
		return len(data), nil
	}
	return g.Blockstore.GetSize(ctx, id)
}

// deferredBlock returns a block that waits for the store's next commit, or nil.
func (g *trackedBlocks) deferredBlock(id cid.Cid) []byte {
	if len(g.store.deferred.waiting()) == 0 {
		return nil
	}

	data, _ := g.store.deferred.lookUp(nil, blockKey(id))
	return data
}

func intact(b blocks.Block) bool {
	sum, err := b.Cid().Prefix().Sum(b.RawData())
	return err == nil && sum.Equals(b.Cid())
}

func (g *trackedBlocks) fetchAgain(id cid.Cid) {
	select {
	case g.damaged <- id:
	default:
	}
}

// refetch fetches damaged blocks again for as long as they are pinned, until the node closes.
func (f *IPFS) refetch() {
	for {
		var id cid.Cid
		select {
		case <-f.ctx.Done():
			return
		case id = <-f.blocks.damaged:
		}

		if owners, err := f.Pinned(id); err != nil || len(owners) == 0 {
			_ = f.cfg.Store.jobs.Report("fetching damaged blocks", err)
			continue
		}
		if _, err := f.Fetch(f.ctx, id, FetchOptions{}); f.cfg.Store.jobs.Report("fetching damaged blocks", err) == nil {
			continue
		}

		f.blocks.fetchAgain(id)
		_ = backoff.Sleep(f.ctx, refetchPause) // the loop checks the context
	}
}
