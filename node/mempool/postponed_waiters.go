package mempool

import (
	"maps"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A change of one wallet wakes the postponed entries of others only if they are few. The rest waits for a review.

const (
	// fewWaiters is the most postponed entries that the change of one subject wakes.
	fewWaiters = 16
	// fewSubjects is the most awaited subjects of a wallet whose waiters a change of the whole wallet wakes.
	fewSubjects = 16
)

// fewWaitersOf returns the postponed entries that wait for a subject, unless they are many.
func (x *postponement) fewWaitersOf(s ledger.Subject) entrySet {
	entries := x.waiters.of(s)
	if len(entries) > fewWaiters {
		return nil
	}

	return entries
}

// collectFewWaiters adds the few waiters of each subject of a wallet to a set, unless the subjects are many.
func (x *postponement) collectFewWaiters(into entrySet, wallet intent.Key) {
	if len(x.waiters[wallet]) > fewSubjects {
		return
	}

	for s := range x.waiters[wallet] {
		maps.Copy(into, x.fewWaitersOf(s))
	}
}

// wakeOutdated wakes the few waiters of the wallets that have changed during a selection, because those changes came
// before the entries waited for them. The caller holds p.mu.
func (p *Pool) wakeOutdated(stale []refusedEntry, since Version) {
	changed := map[intent.Key]bool{}
	woken := entrySet{}

	for _, e := range stale {
		key := e.verdict.Awaits.Wallet
		if w := p.wallets[key]; w != nil && max(w.revised, w.funded) > since && !changed[key] {
			changed[key] = true
			p.postponed.collectFewWaiters(woken, key)
		}
	}

	p.wakeAll(woken)
}
