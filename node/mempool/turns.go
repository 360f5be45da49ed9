package mempool

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Proposable returns the free entries that have been in a bundle since before heldBefore (unix milliseconds), so that the other members have
// had the time to receive them. Of the asks without a pooled buy it returns at most restingAsks, and the next ones with each call. It leaves out
// the parked wallets that nothing pays.
//
// The order is that of docs/spec/batch.md. The wallet that has waited the longest comes first: since its oldest entry came, or since a height
// last accepted one of its intents. The entries of a wallet are its revocations, its cancels, its other own intents, and those of its session
// keys, each group in the order of arrival.
func (p *Pool) Proposable(heldBefore int64) []ledger.Candidate {
	all, _ := p.ProposableUpTo(heldBefore, math.MaxInt)
	return all
}

// ProposableUpTo is Proposable at a cost that limit bounds. ok is false if it would have to visit more than limit entries, not counting asks.
// A review of postponed entries lifts the limit, because only the whole pool shows every loop.
func (p *Pool) ProposableUpTo(heldBefore int64, limit int) (all []ledger.Candidate, ok bool) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	if p.postponed.fullSelections > 0 {
		limit = math.MaxInt
	}

	entries, ok := p.unparkedAndPayees(limit)
	if !ok {
		return nil, false
	}
	return p.inTurns(entries, heldBefore), true
}

// inTurns returns the proposable ones of entries, each once, in the order of Proposable, with their asks and the next resting ones. The caller holds p.mu.
func (p *Pool) inTurns(entries []*Entry, heldBefore int64) []ledger.Candidate {
	asks, byWallet := p.nextRestingAsks(), map[*wallet][]*Entry{}
	for _, e := range entries {
		byWallet[e.wallet] = append(byWallet[e.wallet], e)
		if ask := p.askOf(e); ask != nil {
			asks[ask] = struct{}{}
		}
	}
	for e := range asks {
		byWallet[e.wallet] = append(byWallet[e.wallet], e)
	}

	out := make([]ledger.Candidate, 0, len(entries)+len(asks))
	for _, t := range turns(byWallet, heldBefore) {
		slices.SortFunc(t.entries, byLane)
		for _, e := range slices.Compact(t.entries) {
			if c, ok := e.candidate(heldBefore); ok {
				out = append(out, c)
			}
		}
	}
	return out
}

func byLane(a, b *Entry) int {
	return cmp.Or(cmp.Compare(laneOf(a.Signed), laneOf(b.Signed)), byArrival(a, b))
}

// askOf returns the pooled ask that an entry buys, or nil. The caller holds p.mu.
func (p *Pool) askOf(e *Entry) *Entry {
	if e.Signed.Kind != intent.Buy {
		return nil
	}
	if ask := p.entries[*e.Signed.Ask]; ask != nil && ask.Signed.Kind == intent.Ask {
		return ask
	}
	return nil
}

// restingAsks is the number of asks without a buy that one selection checks. A batch cannot take them; the check finds those that can never be sold.
const restingAsks = 256

// nextRestingAsks returns the asks whose turn it is to be checked. The caller holds p.mu.
func (p *Pool) nextRestingAsks() entrySet {
	out, start := entrySet{}, cmp.Or(p.lastAsk.Load(), &Entry{})
	add := func(e *Entry) bool {
		out[e] = struct{}{}
		p.lastAsk.Store(e)
		return len(out) < restingAsks
	}

	all := p.indexes.asks[allAsks].entries
	if all.AscendGreaterOrEqual(start, add); len(out) < restingAsks {
		all.AscendLessThan(start, add)
	}
	return out
}

// A turn is a wallet's place in the line.
type turn struct {
	key     intent.Key
	entries []*Entry
	since   int64 // unix milliseconds
}

// turns returns the wallets that have a proposable entry, in their order. The caller holds the pool's lock.
func turns(byWallet map[*wallet][]*Entry, heldBefore int64) []turn {
	turns := make([]turn, 0, len(byWallet))
	for w, entries := range byWallet {
		for e := w.first; e != nil; e = e.next {
			if _, ok := e.candidate(heldBefore); ok {
				turns = append(turns, turn{e.Signed.From, entries, max(e.Received, w.served)})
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
// Resting asks and parked wallets do not count. Its cost depends on limit and on the entries that are too new, not on the size of the pool.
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
		add(e)
		add(p.askOf(e))
		limit--
		return limit > 0
	})
	return sample, proposable
}
