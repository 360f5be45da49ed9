package mempool

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Parking is exact, so one small payment can wake thousands of intents that it does not help. When selections keep
// refusing many of the same entries, the pool postpones them until its next review, whatever they wait for. The first
// few of each account stay in its queue and show when money has come (docs/decisions/0029-parked-wallets.md).
// That can delay a loop, so it needs Options.Postpone.

const (
	// maxRefusals is how many selections refuse an entry before it is stale. That costs less than its signature has.
	maxRefusals = 4
	// maxStale is how many stale entries a pool nets without postponing any. They cost less than half a slice.
	maxStale = 512
	// keptInQueue is how many stale entries of an account with one obstacle stay in the queue. All of them have to leave
	// before the rest is netted ahead of the review.
	keptInQueue = 16
	// reviewedPerSecond bounds the entries that reviews wake, on average.
	reviewedPerSecond = 2_500
	// reviewSelections is how many selections net everything after a review: a dry run, and the leader's.
	reviewSelections = 2
)

// postponement has the entries that the next review wakes.
type postponement struct {
	// entries bring no parked payees into a selection, and no change of another wallet wakes them.
	entries entrySet
	// tails has those of them that are out of their queues although funds or goods could help them.
	tails map[account]map[obstacle]*tail

	// checkedAt is the time of the last call of reviewIfDue, in unix seconds.
	checkedAt int64
	// reviewed is the pool's version after the last review, and fullSelections is how many that still needs.
	reviewed       Version
	fullSelections int
}

// An obstacle tells apart the refused intents of an account, since only some hold up those behind them.
type obstacle struct {
	kind intent.Kind
	code intent.Code
}

// A tail has the entries that wait behind the kept ones. None has a nonce below from.
type tail struct {
	from    uint64
	entries entrySet
}

func newPostponement() postponement {
	return postponement{entries: entrySet{}, tails: map[account]map[obstacle]*tail{}}
}

func (x *postponement) has(e *Entry) bool {
	_, ok := x.entries[e]
	return ok
}

// tailOf returns the tail of an entry's account and obstacle, which can be empty.
func (x *postponement) tailOf(e *Entry) *tail {
	a := accountOf(e.Signed)
	if x.tails[a] == nil {
		x.tails[a] = map[obstacle]*tail{}
	}

	o := obstacle{kind: e.Signed.Kind, code: e.Code}
	if x.tails[a][o] == nil {
		x.tails[a][o] = &tail{from: math.MaxUint64, entries: entrySet{}}
	}

	return x.tails[a][o]
}

// canBePostponed reports whether an intent is a move or a session. A cancel or a revoke must never wait.
func canBePostponed(s *intent.Signed) bool { return spends(s) || s.Kind == intent.Session }

// accountOf returns the account of an intent that can be postponed.
func accountOf(s *intent.Signed) account { return account{wallet: s.From, mint: *s.Mint} }

// A refusedEntry is an entry with the verdict of a selection.
type refusedEntry struct {
	*Entry

	verdict *ledger.Skipped
}

// postponeStale counts the refusals of a selection, and postpones the stale entries if there are too many. The caller
// holds p.mu.
func (p *Pool) postponeStale(pending []ledger.Skipped, since Version) {
	if !p.options.Postpone || len(pending) == 0 || since < p.postponed.reviewed {
		return
	}

	p.postponed.fullSelections = max(0, p.postponed.fullSelections-1)

	stale := p.countRefusals(pending, since)
	if len(stale)+len(p.postponed.entries) <= maxStale {
		return
	}

	slices.SortStableFunc(stale, func(a, b refusedEntry) int { return cmp.Compare(a.Signed.Nonce, b.Signed.Nonce) })

	kept := map[*tail]int{}

	for _, e := range stale {
		p.postponed.entries[e.Entry] = struct{}{}

		if e.verdict.RestsFrom == 0 {
			t := p.postponed.tailOf(e.Entry)
			if kept[t] < keptInQueue && e.Signed.Nonce <= t.from {
				kept[t]++
				continue
			}

			t.from = min(t.from, e.Signed.Nonce)
			t.entries[e.Entry] = struct{}{}
		}

		p.putToRest(e.Entry, &ledger.Skipped{RestsFrom: e.verdict.RestsFrom, RecheckAt: e.verdict.RecheckAt})
	}
}

// countRefusals counts a selection against the entries that it has refused, and returns the stale ones. The caller
// holds p.mu.
func (p *Pool) countRefusals(pending []ledger.Skipped, since Version) (stale []refusedEntry) {
	for i := range pending {
		e := p.entries[pending[i].ID]
		if e == nil || e.rest != nil || !canBePostponed(e.Signed) || !isRejection(e.Code) {
			continue
		}

		e.refusals = min(e.refusals+1, maxRefusals)

		isCurrent := e.Code == pending[i].Code && e.wallet.stateVersion <= since
		if e.refusals == maxRefusals && isCurrent {
			stale = append(stale, refusedEntry{Entry: e, verdict: &pending[i]})
		}
	}

	return stale
}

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

	maps.DeleteFunc(woken, func(e *Entry, _ struct{}) bool { return !p.postponed.has(e) }) // Some may have left.
	p.wakeAll(woken)

	return len(woken) > 0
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

// reviewIfDue wakes all postponed entries at each multiple of an interval, and reports whether there were any. The
// interval is a power of two, so members with different pools share most reviews. The caller holds p.mu.
func (p *Pool) reviewIfDue(now int64) bool {
	nettable := p.indexes.waiting.Len() + p.parked.entries.Len()

	seconds := int64(1)
	for seconds*reviewedPerSecond < int64(nettable) {
		seconds *= 2
	}

	isDue := now/seconds != p.postponed.checkedAt/seconds
	p.postponed.checkedAt = now

	if !isDue {
		return false
	}

	clear(p.postponed.tails)

	if len(p.postponed.entries) == 0 {
		return false
	}

	// If the first selection parks them and nothing wakes them again, they need no further review.
	for e := range p.postponed.entries {
		e.refusals = maxRefusals - reviewSelections
	}

	p.wakeAll(p.postponed.entries)
	p.postponed.reviewed = p.version
	p.postponed.fullSelections = reviewSelections

	return true
}
