package consensus

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// A decided height is merged into the settled state when the vault shows it settled, and announced once new intents are checked against it.

// merge makes a settled height part of the state: one atomic, durable write.
func (e *Engine) merge(shown ledger.Event, d *decision) {
	height := shown.Height
	ended := e.round
	e.leave()
	e.stopCatchUp()
	if err := e.recordVoids(d.header.Instance, d.prop); err != nil { // before the state, so that a crash loses none
		e.fail(err)
		return
	}

	rec, err := e.recordOf(height, d)
	if err != nil {
		e.fail(fmt.Errorf("the record of height %d: %w", height, err))
		return
	}

	rec.Settlement = records.Settlement{Settled: true, Slot: shown.Slot, At: e.Clock().UnixMilli(), Transactions: shown.Signatures}
	rec.Settlement.Unverified = shown.Unverified
	received := e.Pool.ReceivedAt(d.prop.Intents)
	gone, err := e.write(height, d.prop, rec, received)
	if err != nil {
		e.fail(fmt.Errorf("merging height %d: %w", height, err))
		return
	}
	observeWaits(e.Metrics.ToSettled.Observe, received, rec.Settlement.At)

	settled, err := ledger.Load(e.File, e.cache)
	if err != nil {
		e.fail(fmt.Errorf("loading the state of height %d: %w", height, err))
		return
	}

	if settled.Height() != height || settled.Digest() != d.header.StateDigest {
		e.fail(fmt.Errorf("the state on disk is not that of height %d: digest %s, not %s", height, settled.Digest().Hex(), d.header.StateDigest.Hex()))
		return
	}

	e.settled, e.lastBatch, e.tick.header = settled, d.header.Batch, d.at
	e.Pool.Unpark(d.prop.Result.ChangedWallets())
	e.recent.forget(settled.Cut().Number)
	e.releaseHeight(height, d.prop, ended.spare(d.prop))
	e.closeWindow(d.prop)
	if e.File.Params.Slice != 0 {
		e.deleteSlices()
	}
	e.PinRemotely(height, e.lastBatch)
	delete(e.sync.certificates, height)
	e.sync.prefetcher.Done(height)
	e.sync.confirmed = true
	e.Metrics.Height.Set(float64(height))
	e.Logger.Info("settled", "height", height, "slot", shown.Slot, "state", settled.Digest().Hex()[:16])
	e.merged = &merged{gone: gone, notice: HeightEvent{Height: height, Generation: d.header.Generation, Kind: Settled, Round: rec, Header: d.header}}
}

// A merged height is part of the state, but not announced yet: its intents are still in the pool. It is announced once new intents are
// checked against its state and the status shows it, so that a wallet that hears of a settled intent can build on it at once.
type merged struct {
	gone   []intent.ID
	notice HeightEvent
}

// announce shows new voids and the merged height, if there is one, to everything that reads the pool or hears notices.
func (e *Engine) announce() {
	m := e.merged
	if m == nil && len(e.voided) == 0 {
		return
	}
	e.merged = nil
	e.publish()
	if m == nil {
		e.announceVoids()
		return
	}

	e.forget(m.gone)
	height, generation := m.notice.Height, m.notice.Generation
	if n := e.Pool.Release(height); n > 0 { // an older generation's decision held them, and the settled one did not take them
		e.Logger.Warn("a decided height was undone by the chain", "height", height, "to generation", generation, "intents", n)
	}
	e.announceVoids()
	e.HeightEvents.Publish(m.notice)
}

// recordOf is this node's record of what was settled. One of another header is of an older generation, which the vault undid
// while this node did not look; it lets go of that one's batch.
func (e *Engine) recordOf(height uint64, d *decision) (*records.Round, error) {
	if d.stored {
		return newRound(d), nil
	}

	rec, err := e.Records.Round(height)
	if err != nil || rec == nil {
		return newRound(d), err
	}
	h, err := ledger.ParseHeader(rec.Certificate.Body)
	if err != nil {
		return nil, err
	}
	if h.Digest() == d.digest {
		return rec, nil
	}
	e.unpin(h)
	return newRound(d), nil
}

// write commits state, round, statuses and pool in one batch, and returns the intents that leave the pool.
func (e *Engine) write(height uint64, p *batch.Proposal, rec *records.Round, received []int64) ([]intent.ID, error) {
	tx := e.Store.Batch()
	changes := p.Result.Changes(p.Digest)
	for _, c := range changes {
		if c.Value == nil {
			tx.Delete(e.states, c.Key)
		} else {
			tx.Set(e.states, c.Key, c.Value)
		}
	}
	if err := e.Records.SetRound(tx, height, rec); err != nil {
		return nil, err
	}

	gone, err := e.recordIntents(tx, p, received)
	if err != nil {
		return nil, err
	}
	if err := e.Records.AddResult(tx, height, p.Result); err != nil {
		return nil, err
	}
	deleted := e.PoolDisk.DeleteWith(tx, e.Pool.Locations(gone))
	if err := tx.Commit(storage.Durable); err != nil {
		return nil, err
	}
	deleted()
	e.cache.Update(changes)
	return gone, nil
}

// recordIntents adds the outcomes of a batch's intents and the histories of their wallets to a write, and returns the intents that leave the pool.
// It goes in the order of their leaves. That is the order of their keys too, which the database takes fastest.
func (e *Engine) recordIntents(tx *storage.Batch, p *batch.Proposal, received []int64) ([]intent.ID, error) {
	height, refs, paid, histories := p.Header.Height, p.BundleRefs(), batch.Payees(p.Intents), records.WalletIntents{}
	gone := make([]intent.ID, 0, len(p.Intents))
	for leaf, i := range p.LeafOrder() {
		b, index := &p.Intents[i], uint32(leaf)
		s := records.IntentOutcome{State: outcome.Settled, Height: height, Index: index, Received: received[i], Bundle: []byte(refs[i].Bundle), Place: uint32(refs[i].Index)}
		if err := e.Records.SetOutcome(tx, b.ID, s); err != nil {
			return nil, err
		}
		histories.Add(b.Signed.From, index, b.ID)
		if paid[i] != (intent.Key{}) {
			histories.Add(paid[i], index, b.ID)
		}

		gone = append(gone, p.Intents[leaf].ID) // in batch order, in which the pool has them side by side
		if b.Signed.Kind == intent.Issue {
			e.Records.AddItemOwner(tx, b.Signed.Item, height, *b.Signed.To)
		}
		if b.Signed.Kind == intent.Cancel {
			more, err := e.cancelled(tx, b.Signed)
			if err != nil {
				return nil, err
			}
			gone = append(gone, more...)
		}
	}

	e.Records.SetWalletIntents(tx, height, histories)
	return gone, nil
}

// cancelled drops what an accepted cancel withdraws.
func (e *Engine) cancelled(batch *storage.Batch, c *intent.Signed) ([]intent.ID, error) {
	rival, ok := e.Pool.ByNonce(c.From, c.SigningKey(), c.Nonce)
	if !ok {
		return nil, nil
	}
	s := records.IntentOutcome{State: outcome.Dropped, Code: intent.Cancelled, Received: rival.Received, Wire: rival.Signed.Encode()}
	return []intent.ID{rival.ID}, e.Records.SetOutcome(batch, rival.ID, s)
}

// releaseHeight ends what a settled height no longer needs, the settler's job and blocks of other proposals. Its batch stays pinned: receipts and auditors need it.
func (e *Engine) releaseHeight(height uint64, p *batch.Proposal, spare []ledger.CID) {
	if e.Settler != nil {
		if err := e.Settler.PruneThrough(height); err != nil {
			e.Logger.Warn("the settler's journal keeps a settled height", "height", height, "err", err)
		}
	}
	if err := e.Blocks.Pin(batch.PinOwner(height), p.Blocks()...); err != nil {
		e.Logger.Warn("the batch could not be pinned", "height", height, "err", err)
	}
	if err := e.Blocks.Unpin(batch.PinOwner(height), spare...); err != nil {
		e.Logger.Warn("blocks of proposals that were not taken stay pinned", "height", height, "err", err)
	}
}

// spare are the blocks that the round held for other proposals than the settled one.
func (r *round) spare(settled *batch.Proposal) []ledger.CID {
	if r == nil {
		return nil
	}
	kept := map[ledger.CID]bool{}
	for _, c := range settled.Blocks() {
		kept[c] = true
	}

	pinned := slices.Clone(r.ownRoots)
	for _, p := range r.good {
		pinned = append(pinned, p.Blocks()...)
	}
	return slices.DeleteFunc(pinned, func(c ledger.CID) bool { return kept[c] })
}

// deleteUnused deletes what was fetched for proposals of heights that are over, but for what is pinned: the settled batch, and
// bundles of pooled intents. Checks and a catch-up pin nothing before they are done, so they are waited for.
func (e *Engine) deleteUnused() {
	if len(e.unused) == 0 || e.sync.cancel != nil || e.sync.behind || e.round != nil && len(e.round.checks) > 0 {
		return
	}
	unused := e.unused
	e.unused = nil
	if err := e.Blocks.DeleteUnpinned(e.ctx, unused...); err != nil && e.ctx.Err() == nil {
		e.Logger.Warn("blocks of proposals that came to nothing stay until the next collection", "blocks", len(unused), "err", err)
	}
}
