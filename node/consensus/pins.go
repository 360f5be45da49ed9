package consensus

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/storage"
)

// readTimeout bounds the read of one block of this node's own.
const readTimeout = 5 * time.Second

// pins keeps the blocks of the current height's proposals, and deletes those that came to nothing.
type pins struct {
	pinsConfig
	// at is the current height, and held has the blocks that its rounds have pinned.
	at   uint64
	held map[ledger.CID]bool
	// built has the roots that builds have pinned. The one build under way appends to it, and the loop
	// reads it after the round's workers have ended.
	built []ledger.CID
	// quotas bound and list what workers fetch for the height.
	quotas *batch.Quotas
	// unused has what was fetched for heights that are over.
	unused []ledger.CID
}

func newPins(c pinsConfig) *pins {
	return &pins{pinsConfig: c, held: map[ledger.CID]bool{}, quotas: &batch.Quotas{}}
}

// keep pins blocks until their height is over.
func (p *pins) keep(blocks []ledger.CID) error {
	blocks = slices.DeleteFunc(blocks, func(c ledger.CID) bool { return p.held[c] })
	for _, c := range blocks {
		p.held[c] = true
	}
	if len(blocks) == 0 {
		return nil
	}

	if err := p.Blocks.Pin(batch.PinOwner(p.at), blocks...); err != nil {
		return fmt.Errorf("pinning the blocks of height %d: %w", p.at, err)
	}
	return nil
}

// keepForGood pins a settled batch, which receipts and auditors need, and exempts it from release. It fails
// only on a full disk, which may have room again for the height's state, and would then lose the batch.
func (p *pins) keepForGood(settled *batch.Proposal) error {
	at, blocks := settled.Header.Height, settled.Blocks()
	err := p.Blocks.Pin(batch.PinOwner(at), blocks...)
	if storage.IsFull(err) {
		return fmt.Errorf("pinning its batch: %w", err)
	}
	if p.Store.Jobs().Report("pinning batches", err) != nil {
		p.Logger.Warn("the batch could not be pinned", "height", at, "err", err)
	}
	if at != p.at { // the node has skipped the height of its pins
		return nil
	}

	p.built = slices.DeleteFunc(p.built, func(c ledger.CID) bool { return c == settled.Header.Batch })
	for _, c := range blocks {
		delete(p.held, c)
	}
	return nil
}

// abandon exempts the height's blocks from release. They stay pinned until the height is pruned.
func (p *pins) abandon() { clear(p.held) }

// release ends the pins of a height that is over. No worker of it may run.
func (p *pins) release() {
	if blocks := slices.AppendSeq(p.built, maps.Keys(p.held)); len(blocks) > 0 {
		err := p.Blocks.Unpin(batch.PinOwner(p.at), blocks...)
		if p.Store.Jobs().Report("unpinning proposals", err) != nil {
			p.Logger.Warn("blocks of proposals that were not settled stay pinned", "height", p.at, "err", err)
		}
	}

	p.unused = append(p.unused, p.quotas.Blocks()...)
	p.built, p.quotas = nil, &batch.Quotas{}
	clear(p.held)
}

// giveUp adds the batch of a header that will not settle to the blocks that release lets go of. Until then its
// bundles are needed to find the void confirmations. The header is of the height after the settled one.
func (p *pins) giveUp(ctx context.Context, c *ledger.Certificate) {
	h, err := ledger.ParseHeader(c.Body)
	if err != nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	list := []ledger.CID{h.Batch}
	data, err := p.Blocks.Get(ctx, h.Batch)
	if err == nil {
		var root *ledger.BatchRoot
		if root, err = ledger.ParseBatchRoot(data); err == nil {
			for _, b := range root.Bundles {
				list = append(list, b.Bundle)
			}
		}
	}
	if err != nil {
		p.Logger.Warn("an undone batch stays pinned", "height", h.Height, "err", err)
	}

	p.at = h.Height // the node may not have entered it since its start
	for _, c := range list {
		p.held[c] = true
	}
}

// deleteUnused deletes what was fetched for heights that are over, but for what is pinned: the settled
// batch, and bundles of pooled intents.
func (p *pins) deleteUnused(ctx context.Context) {
	unused := p.unused
	if len(unused) == 0 {
		return
	}

	p.unused = nil
	err := p.Blocks.DeleteUnpinned(ctx, unused...)
	if p.Store.Jobs().Report("deleting unused blocks", err) != nil && ctx.Err() == nil {
		p.Logger.Warn("blocks of proposals that came to nothing stay until the next collection",
			"blocks", len(unused), "err", err)
	}
}
