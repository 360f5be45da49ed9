package mempool

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Proposable returns the free entries that have been in a bundle since before heldBefore (unix milliseconds), so that the other members have
// had the time to receive them.
//
// The order is that of docs/spec/batch.md. The wallet that has waited the longest comes first: since its oldest entry came, or since a height
// last accepted one of its intents. The entries of a wallet are its revocations, its cancels, its other own intents, and those of its session
// keys, each group in the order of arrival.
func (p *Pool) Proposable(heldBefore int64) []ledger.Candidate {
	p.mu.RLock()
	defer p.mu.RUnlock()

	out := make([]ledger.Candidate, 0, p.indexes.expiring.Len())
	for _, t := range p.turns(heldBefore) {
		for l, taken := range t.wallet.places {
			for e := t.wallet.first; e != nil && taken > 0; e = e.next {
				if c, ok := e.candidate(heldBefore); ok && laneOf(e.Signed) == lane(l) {
					out = append(out, c)
				}
			}
		}
	}
	return out
}

// A turn is a wallet's place in the line.
type turn struct {
	key    intent.Key
	wallet *wallet
	since  int64 // unix milliseconds
}

// turns returns the wallets that have a proposable entry, in their order. The caller holds p.mu.
func (p *Pool) turns(heldBefore int64) []turn {
	turns := make([]turn, 0, len(p.wallets))
	for key, w := range p.wallets {
		for e := w.first; e != nil; e = e.next {
			if _, ok := e.candidate(heldBefore); ok {
				turns = append(turns, turn{key, w, max(e.Received, w.served)})
				break
			}
		}
	}

	slices.SortFunc(turns, func(a, b turn) int {
		return cmp.Or(cmp.Compare(a.since, b.since), bytes.Compare(a.key[:], b.key[:]))
	})
	return turns
}

// candidate returns the entry as a selection takes it. ok is false unless it is free and has been in a bundle since before heldBefore.
func (e *Entry) candidate(heldBefore int64) (c ledger.Candidate, ok bool) {
	k := slices.IndexFunc(e.Bundles, func(r Ref) bool { return r.Received <= heldBefore })
	if k < 0 || e.ReservedBy != 0 {
		return c, false
	}
	return ledger.Candidate{ID: e.ID, Signed: e.Signed, Size: e.Size, Bundle: e.Bundles[k].Bundle, Index: e.Bundles[k].Index}, true
}

// Sample returns the oldest proposable entries, up to limit and with the asks that they buy, and an estimate of how many are proposable in all.
// Resting asks do not count. Its cost depends on limit and on the entries that are too new, not on the size of the pool.
func (p *Pool) Sample(heldBefore int64, limit int) (sample []ledger.Candidate, proposable int) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	proposable = p.indexes.waiting.Len()
	p.indexes.waiting.Descend(func(e *Entry) bool {
		_, ok := e.candidate(heldBefore)
		if !ok {
			proposable--
		}
		return !ok
	})

	sampled := entrySet{}
	add := func(e *Entry) {
		if _, twice := sampled[e]; twice || e == nil {
			return
		}
		if c, ok := e.candidate(heldBefore); ok {
			sample, sampled[e] = append(sample, c), struct{}{}
		}
	}

	p.indexes.waiting.Ascend(func(e *Entry) bool {
		if add(e); e.Signed.Kind == intent.Buy {
			add(p.entries[*e.Signed.Ask])
		}
		limit--
		return limit > 0
	})
	return sample, proposable
}
