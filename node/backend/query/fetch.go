package query

import (
	"context"
	"fmt"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// A batchTrail is a position in the chain of batches, in which each root names the one before.
type batchTrail struct {
	mu     sync.Mutex
	height uint64
	batch  ledger.CID
}

// FetchMovements is Movements for a settled height that this node does not hold. It gets the batch
// from peers or gateways, and trusts none of them: the batch's CID follows from a certificate of this
// node's. The blocks are not pinned, so the collector deletes them again.
func (rd *Reader) FetchMovements(ctx context.Context, height uint64, key intent.Key) ([]wire.StatementIntent, error) {
	batch, root, err := rd.fetchRoot(ctx, height)
	if err != nil {
		return nil, err
	}

	var bundles []ledger.CID
	for i := range root.Bundles {
		bundles = append(bundles, root.Bundles[i].Bundle)
	}
	if _, err := rd.Blocks.Fetch(ctx, rd.Self, nil, bundles...); err != nil {
		return nil, err
	}
	return rd.movementsIn(ctx, &ledger.Header{Batch: batch}, key)
}

// fetchRoot walks down to the batch of a height, from the nearest certificate or from where the
// last walk ended.
func (rd *Reader) fetchRoot(ctx context.Context, height uint64) (ledger.CID, *ledger.BatchRoot, error) {
	h, err := rd.Records.HeaderFrom(height)
	if err != nil {
		return "", nil, err
	}
	if h == nil {
		return "", nil, wire.ErrNotFound
	}

	t := &rd.trail
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.height < height || t.height > h.Height {
		t.height, t.batch = h.Height, h.Batch
	}

	for {
		blocks, err := rd.Blocks.Fetch(ctx, rd.Self, nil, t.batch)
		if err != nil {
			return "", nil, err
		}
		root, err := ledger.ParseBatchRoot(blocks[0])
		if err != nil {
			return "", nil, fmt.Errorf("the batch of height %d: %w", t.height, err)
		}

		if t.height == height {
			return t.batch, root, nil
		}
		t.height, t.batch = t.height-1, root.Previous
	}
}
