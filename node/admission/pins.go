package admission

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// PinOwner is the owner under whose name bundles with pooled intents are pinned.
const PinOwner = "pool"

// Blocks is the embedded IPFS node as bundles need it.
type Blocks interface {
	// PutUnannounced stores a block, pinned by owner.
	PutUnannounced(ctx context.Context, owner string, data []byte) (ledger.CID, error)
	Pin(owner string, list ...ledger.CID) error
	Unpin(owner string, list ...ledger.CID) error
	DeleteUnpinned(ctx context.Context, list ...ledger.CID) error
	// Pins visits the blocks that an owner pins.
	Pins(owner string, fn func(ledger.CID) bool) error
}

// BundlePins pins exactly the bundles that carry pooled intents. A bundle is pinned before its intents are pooled, and unpinned after the
// last one has left the pool. Pool and pins disagree between these steps, so a release waits for pins under way and then checks the pool
// again.
type BundlePins struct {
	pool   *mempool.Pool
	blocks Blocks
	mu     sync.RWMutex // held for reading from a pin until its intents are pooled, for writing while releasing
}

// NewBundlePins returns the pins of a pool's bundles, and makes them agree with the pool. A crash can leave bundles without pooled intents pinned.
// Those are deleted too: after a loss of power their blocks can be damaged, and a stored block is not fetched again.
// Bundles of pooled intents that have no pin get one.
func NewBundlePins(ctx context.Context, pool *mempool.Pool, blocks Blocks) (*BundlePins, error) {
	pinned, left := map[ledger.CID]bool{}, []ledger.CID{}
	err := blocks.Pins(PinOwner, func(c ledger.CID) bool {
		if pinned[c] = true; !pool.HasBundle(c) {
			left = append(left, c)
		}
		return true
	})
	if err != nil {
		return nil, fmt.Errorf("reading the pins of bundles: %w", err)
	}

	unpinned := slices.DeleteFunc(pool.Bundles(math.MaxInt), func(c ledger.CID) bool { return pinned[c] })
	if err := blocks.Pin(PinOwner, unpinned...); err != nil {
		return nil, fmt.Errorf("pinning the bundles of pooled intents: %w", err)
	}
	p := &BundlePins{pool: pool, blocks: blocks}
	if err := p.Release(left...); err != nil {
		return nil, err
	}
	return p, blocks.DeleteUnpinned(ctx, left...)
}

// Pin stores and pins a bundle and calls fill, which pools its intents. It reports whether any was pooled; if not, it removes the pin.
func (p *BundlePins) Pin(ctx context.Context, data []byte, fill func(cid ledger.CID) error) (cid ledger.CID, kept bool, err error) {
	cid, err = p.pin(ctx, data, fill)
	if cid != "" && !p.pool.HasBundle(cid) { // all of its intents were refused, pooled with another bundle, or have left
		return cid, false, errors.Join(err, p.Release(cid))
	}
	return cid, cid != "" && err == nil, err
}

func (p *BundlePins) pin(ctx context.Context, data []byte, fill func(cid ledger.CID) error) (ledger.CID, error) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	cid, err := p.blocks.PutUnannounced(ctx, PinOwner, data)
	if err != nil {
		return "", fmt.Errorf("storing a bundle: %w", err)
	}
	return cid, fill(cid)
}

// Release unpins bundles that carry nothing pooled; one that carries something again stays pinned.
func (p *BundlePins) Release(bundles ...ledger.CID) error {
	if len(bundles) == 0 {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	empty := make([]ledger.CID, 0, len(bundles))
	for _, b := range bundles {
		if !p.pool.HasBundle(b) {
			empty = append(empty, b)
		}
	}
	if err := p.blocks.Unpin(PinOwner, empty...); err != nil {
		return fmt.Errorf("unpinning %d bundles: %w", len(empty), err)
	}
	return nil
}
