package mempool

import (
	"container/list"
	"slices"

	"github.com/phantom-paradox/paradox/ledger"
)

// Backlog returns the number of pooled intents that wait only for heights, and the number of those in no bundle. The
// first leaves out asks, and intents that cannot settle as they are.
func (p *Pool) Backlog() (waiting, unbundled int) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return len(p.entries) - p.stuck, p.indexes.unbundled.Len()
}

// FirstTurns returns the proposable entries that come first when wallets take turns, with their asks, in the order of Proposable. Each of the two
// lines gives share entries if it has them, and fewer than twice as many. The cost depends on share and on the entries that are too new, not on the
// size of the pool. Resting entries come only if the lines do not fill one share together.
func (p *Pool) FirstTurns(heldBefore int64, share int) []ledger.Candidate {
	p.mu.RLock()
	defer p.mu.RUnlock()
	l := p.indexes.lines
	entries := append(firstTurns(&l.ready, heldBefore, share), firstTurns(&l.blocked, heldBefore, share)...)
	p.resting.byFrom.Ascend(func(e *Entry) bool {
		if len(entries) < share {
			entries = append(entries, e)
		}
		return len(entries) < share
	})
	return p.inTurns(p.withAskCancels(entries), heldBefore)
}

// firstTurns takes one proposable entry of each of a line's first share wallets, then a second of each, and so on, until it has share entries.
func firstTurns(line *list.List, heldBefore int64, share int) (taken []*Entry) {
	var queues [][]queued
	for at := line.Front(); at != nil && len(queues) < share; at = at.Next() {
		if queue := skipToProposable(at.Value.(*wallet).queue, heldBefore); len(queue) > 0 {
			queues = append(queues, queue)
		}
	}

	for len(queues) > 0 && len(taken) < share {
		for i, queue := range queues {
			taken, queues[i] = append(taken, queue[0].Entry), skipToProposable(queue[1:], heldBefore)
		}
		queues = slices.DeleteFunc(queues, func(queue []queued) bool { return len(queue) == 0 })
	}
	return taken
}

// skipToProposable returns a queue from its first proposable entry on.
func skipToProposable(queue []queued, heldBefore int64) []queued {
	for i, e := range queue {
		if _, ok := e.candidate(heldBefore); ok {
			return queue[i:]
		}
	}
	return nil
}

// withAskCancels adds the cancels of the asks that entries buy: an ask comes in its buyer's turn, perhaps before its seller's. A cancel can then be in
// the list twice. The caller holds p.mu.
func (p *Pool) withAskCancels(entries []*Entry) []*Entry {
	for _, e := range entries {
		if ask := p.askOf(e); ask != nil {
			if c := ask.wallet.nonces[nonceOf(ask.Signed)|cancelBit]; c != nil && p.entries[c.ID] == c { // it may not be stored yet
				entries = append(entries, c)
			}
		}
	}
	return entries
}
