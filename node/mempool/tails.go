package mempool

import (
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/ledger"
)

// The tail of an account is out of its queue, but keeps its claim to the account's money. It returns as soon as the
// entries before it no longer hold it up.

// Resume wakes the postponed intents of the accounts from which a selection pays, unless it has refused one before
// them. It reports whether there were any. The caller should then select again, because they may have the first claim
// to the money.
func (p *Pool) Resume(sel *ledger.Selection) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	if len(p.postponed.entries) == 0 {
		return false
	}

	blocked := p.blockedTails(sel.Pending)
	woken := entrySet{}

	for _, b := range sel.Intents {
		if !spends(b.Signed) {
			continue
		}

		tails := p.postponed.tails[accountOf(b.Signed)]
		for o, t := range tails {
			if !blocked[t] {
				maps.Copy(woken, t.entries)
				delete(tails, o)
			}
		}
	}

	p.postponed.prune(woken)
	p.wakeAll(woken)

	return len(woken) > 0
}

// wakeTailsBehind wakes the tails of an account before which nothing is kept, now that an entry has left its queue. The
// caller holds p.mu.
func (p *Pool) wakeTailsBehind(left *Entry) {
	if len(p.postponed.tails) == 0 || !canBePostponed(left.Signed) {
		return
	}

	a := accountOf(left.Signed)
	woken := entrySet{}

	for o, t := range p.postponed.tails[a] {
		isKept := func(q queued) bool {
			return obstacleOf(q.Entry) == o && *q.Signed.Mint == a.mint && q.Signed.Nonce <= t.from
		}

		if !slices.ContainsFunc(left.wallet.queue, isKept) {
			maps.Copy(woken, t.entries)
			delete(p.postponed.tails[a], o)
		}
	}

	p.postponed.prune(woken)
	p.wakeAll(woken)
}

// WithoutOvertakers removes the moves that come after postponed intents of their account, which are not candidates and
// have the first claim to its money.
func (p *Pool) WithoutOvertakers(candidates []ledger.Candidate) []ledger.Candidate {
	p.mu.RLock()
	defer p.mu.RUnlock()

	return slices.DeleteFunc(candidates, func(c ledger.Candidate) bool {
		if !spends(c.Signed) {
			return false
		}

		for _, t := range p.postponed.tails[accountOf(c.Signed)] {
			if c.Signed.Nonce > t.from {
				return true
			}
		}

		return false
	})
}

// blockedTails returns the tails before which a selection has refused an entry. The caller holds p.mu.
func (p *Pool) blockedTails(pending []ledger.Skipped) map[*tail]bool {
	blocked := map[*tail]bool{}

	for _, s := range pending {
		e := p.entries[s.ID]
		if e == nil || !canBePostponed(e.Signed) {
			continue
		}

		t := p.postponed.tails[accountOf(e.Signed)][obstacle{kind: e.Signed.Kind, code: s.Code}]
		if t != nil && e.Signed.Nonce <= t.from {
			blocked[t] = true
		}
	}

	return blocked
}
