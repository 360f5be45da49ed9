package mempool

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// FirstTurns returns the part of Proposable that comes first when wallets take turns: more than room intents, and all cancels and revocations. cut has
// the wallets with further intents. It returns nothing unless more than twice room intents wait, of
// at most room wallets.
func (p *Pool) FirstTurns(heldBefore int64, room int) (first []ledger.Candidate, cut map[intent.Key]bool) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	if p.indexes.waiting.Len() <= 2*room || len(p.wallets) > room {
		return nil, nil
	}

	enough := room + room/4 // some may be rejected
	for turns := enough/len(p.wallets) + 2; ; turns *= 2 {
		var entries []*Entry
		count, cut := 0, map[intent.Key]bool{}
		for key, w := range p.wallets {
			if w.isParked() {
				continue
			}
			list, more := w.firstTurns(turns, heldBefore)
			entries, count = append(entries, list...), count+min(turns, len(list))
			if more {
				cut[key] = true
			}
		}

		switch {
		case len(cut) == 0:
			return nil, nil
		case count > enough:
			return p.inTurns(entries, heldBefore), cut
		}
	}
}

// firstTurns returns a wallet's proposable cancels and revocations, and the first n of each other lane. more reports whether it may have left any out.
func (w *wallet) firstTurns(n int, heldBefore int64) (list []*Entry, more bool) {
	var taken [lanes]int
	left := w.places // to be visited
	for e := w.first; e != nil && left != [lanes]int{}; e = e.next {
		l := laneOf(e.Signed)
		if left[l] == 0 {
			continue
		}
		left[l]--
		if _, ok := e.candidate(heldBefore); !ok || e.Signed.Kind == intent.Ask {
			continue
		}

		list = append(list, e)
		if taken[l]++; taken[l] == n && (l == own || l == sessions) {
			more, left[l] = more || left[l] > 0, 0
		}
	}
	return list, more
}
