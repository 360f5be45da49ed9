package enginesim

import (
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// What a node says, it must still know after a power cut. Few seeds cut the power at just that moment, so each promise
// is held against the flushed part of the disk when it is made.

// A remnant is what a power cut would leave of a node's store now.
type remnant struct {
	store   *storage.Store
	records *records.Store
	blocks  *blockStore
}

func (p *process) afterPowerCut() remnant {
	store := storage.OpenOn(p.disk.flushedCopy())
	return remnant{store: store, records: sure(records.Open(store)), blocks: openBlocks(p.node, store)}
}

// blocksOf returns the blocks of a header or a slice, as far as a store can list them.
func (s *blockStore) blocksOf(inst ledger.Instance, body []byte) (list []ledger.CID) {
	var bundles []ledger.BundleRef

	if inst.Slice != 0 {
		bundles = sure(ledger.ParseSlice(body)).Bundles
	} else {
		list = append(list, sure(ledger.ParseHeader(body)).Batch)
		if root := s.held(list[0]); root != nil {
			bundles = sure(ledger.ParseBatchRoot(root)).Bundles
		}
	}

	for _, b := range bundles {
		list = append(list, b.Bundle)
	}

	return list
}

// keepsAll reports whether all blocks of a header or a slice are stored, and pinned for its height.
func (s *blockStore) keepsAll(inst ledger.Instance, body []byte) bool {
	lacks := func(c ledger.CID) bool { return !s.keeps(batch.PinOwner(inst.Height), c) }
	return !slices.ContainsFunc(s.blocksOf(inst, body), lacks)
}

// checkVoteIsKept checks that a vote is flushed when it is sent.
func (c *oracle) checkVoteIsKept(p *process, m *agreement.Message) {
	if !p.disk.flushed.contains(m.Sig[:]) {
		c.w.fail("%v sends a %v of %s that a power cut would make it forget", p.node, m.Kind, describe(m.Instance))
	}
}

// checkProposalIsKept checks that a member can serve what it prepares.
func (c *oracle) checkProposalIsKept(p *process, m *agreement.Message) {
	blocks := openBlocks(p.node, storage.OpenOn(p.disk.flushedCopy()))
	if !blocks.keepsAll(m.Instance, c.bodies[m.Digest]) {
		c.w.fail("%v prepares %s, and has not pinned its blocks durably", p.node, describe(m.Instance))
	}
}

// checkEventIsKept checks that the disk has what a node announces.
func (c *oracle) checkEventIsKept(p *process, e consensus.HeightEvent) {
	left := p.afterPowerCut()
	kept := true

	switch e.Kind {
	case consensus.Confirmed:
		s := e.Union.Newest()
		kept = sure(left.records.Slice(s.Instance)) != nil && left.blocks.keepsAll(s.Instance, s.Body())
	case consensus.Decided:
		kept = sure(left.records.Round(e.Height)) != nil && left.blocks.keepsAll(e.Header.Instance, e.Header.Body())
	case consensus.Settled:
		pinned := p.disk.hasFailed() || left.blocks.keepsAll(e.Header.Instance, e.Header.Body())
		kept = pinned && sure(snapshot.SettledHeight(left.store, p.File)) >= e.Height
	case consensus.Voided:
		kept = sure(left.records.Void(e.Height, e.Generation)) != nil
	case consensus.Undone:
	}

	// The same step may have gone on to the next height or generation, and deleted what is over.
	s := p.status()
	isOver := s.Height >= e.Height || s.Generation != e.Generation
	provisional := e.Kind == consensus.Confirmed || e.Kind == consensus.Decided

	if !kept && (!provisional || !isOver) {
		c.w.fail("%v calls height %d %v, and a power cut would lose its record or its blocks", p.node, e.Height, e.Kind)
	}
}

// acknowledged checks that an intent is on disk when a node first tells a wallet that it has it.
func (c *oracle) acknowledged(p *process, o *order) {
	if slices.Contains(o.keptBy, p.node) {
		return
	}

	o.keptBy = append(o.keptBy, p.node)
	o.acknowledged = true

	if left := p.afterPowerCut(); !left.records.HasOutcome(o.id) && !left.pools(p, o.id) {
		c.w.fail("%v acknowledges %v, which a power cut would make it forget", p.node, o)
	}
}

// pools reports whether the pool's records have an intent.
func (r remnant) pools(p *process, id intent.ID) (found bool) {
	read := func(c ledger.CID) ([]byte, error) { return r.blocks.Get(p.w.ctx, c) }
	disk := sure(mempool.OpenDisk(mempool.DiskConfig{Store: r.store, ReadBundle: read, Logger: p.Logger}))

	must(disk.Load(func(record mempool.Record) error {
		found = found || record.ID == id
		return nil
	}))

	return found
}

// checkHistory checks that a node can serve each height that it says it holds.
func (c *oracle) checkHistory(p *process) {
	if p.hadBadDisk || p.disk.hasFailed() {
		return // a pin that fails is only logged
	}

	gaps := sure(p.Records.Gaps())

	for _, d := range c.settled {
		if gaps.Holds(d.Height) && !p.blocks.keepsAll(d.Instance, d.Body()) {
			c.w.fail("%v holds height %d, and has not pinned its batch", p.node, d.Height)
		}
	}
}

// checkPool checks a pool when its node has come to another height or generation: it shows nothing as waiting that has
// settled, and nothing as accepted or confirmed by a round that is over.
func (c *oracle) checkPool(p *process, s *consensus.Status) {
	at := ledger.Instance{Height: s.RoundHeight, Generation: s.Generation}
	before := p.seen.height

	if s.RoundHeight == 0 || at == before {
		return
	}

	p.seen.height = at

	for _, e := range p.Pool.All() {
		switch o := c.w.wallets.byID[e.ID]; {
		case o.settledIn != 0 && o.settledIn <= s.Height:
			c.w.fail("%v is at height %d, and still pools %v, which has settled", p.node, s.Height, o)
		case e.ReservedBy != 0 && before.Height != 0:
			c.w.fail("%v has begun %s, and shows %v as held by an earlier round", p.node, describe(at), o)
		}
	}
}

// checkReserved checks that the pool holds the intents of the slices that a process has just confirmed or replayed.
// A free one could be cancelled or evicted, and would not be reported as confirmed.
func (c *oracle) checkReserved(p *process, union *ledger.Union) {
	for _, b := range union.Intents() {
		// An intent that reaches the pool after its slice is free until the next selection.
		if p.seen.union != nil && p.seen.union.Has(b.ID) {
			continue
		}

		if e, ok := p.Pool.Get(b.ID); ok && e.ReservedBy == 0 && p.engine.Err() == nil {
			c.w.fail("%v has confirmed %v, which its pool shows as free", p.node, c.w.wallets.byID[b.ID])
		}
	}
}
