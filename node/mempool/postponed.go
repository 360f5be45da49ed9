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

const (
	// maxRefusals is how many selections refuse an entry before it is stale. That costs less than its signature has.
	maxRefusals = 4
	// spareRefusals is how many more an entry can save up while it is left alone.
	spareRefusals = 12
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
	// entries bring only nearby payees into a selection.
	entries entrySet
	// waiters has those of them that wait for a part of another wallet.
	waiters waiters
	// awaited has the subject of each entry in waiters.
	awaited map[*Entry]ledger.Subject
	// tails has those of them that are out of their queues although funds or goods could help them.
	tails map[account]map[obstacle]*tail

	// intervals counts the times at which a review was due, from 1.
	intervals uint32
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

func obstacleOf(e *Entry) obstacle { return obstacle{kind: e.Signed.Kind, code: e.Code} }

// A tail has the entries that wait behind the kept ones. None has a nonce below from.
type tail struct {
	from    uint64
	entries entrySet
}

func newPostponement() postponement {
	return postponement{
		entries: entrySet{}, waiters: waiters{}, awaited: map[*Entry]ledger.Subject{},
		tails: map[account]map[obstacle]*tail{}, intervals: 1,
	}
}

// add postpones an entry that waits for a subject, which can be the zero value.
func (x *postponement) add(e *Entry, s ledger.Subject) {
	x.remove(e)
	x.entries[e] = struct{}{}

	if s != (ledger.Subject{}) {
		x.awaited[e] = s
		x.waiters.add(s, e)
	}
}

// remove undoes add. The entry can stay in a tail.
func (x *postponement) remove(e *Entry) {
	delete(x.entries, e)

	if s, ok := x.awaited[e]; ok {
		delete(x.awaited, e)
		x.waiters.remove(s, e)
	}
}

func (x *postponement) has(e *Entry) bool {
	_, ok := x.entries[e]
	return ok
}

// prune deletes the entries of a set that are no longer postponed.
func (x *postponement) prune(entries entrySet) {
	maps.DeleteFunc(entries, func(e *Entry, _ struct{}) bool { return !x.has(e) })
}

// tailOf returns the tail of an entry's account and obstacle, which can be empty.
func (x *postponement) tailOf(e *Entry) *tail {
	a := accountOf(e.Signed)
	if x.tails[a] == nil {
		x.tails[a] = map[obstacle]*tail{}
	}

	o := obstacleOf(e)
	if x.tails[a][o] == nil {
		x.tails[a][o] = &tail{from: math.MaxUint64, entries: entrySet{}}
	}

	return x.tails[a][o]
}

// canBePostponed reports whether an intent is a move or a session. A cancel or a revoke must never wait.
func canBePostponed(s *intent.Signed) bool { return spends(s) || s.Kind == intent.Session }

// accountOf returns the account of an intent that can be postponed.
func accountOf(s *intent.Signed) account { return account{wallet: s.From, mint: *s.Mint} }

// refusals is a leaky bucket of the selections that have refused an entry. Each interval between reviews forgives as
// many as a review makes, so an entry that is parked and then left alone needs no further review.
type refusals struct {
	// interval is that of the last refusal, or 0.
	interval uint32
	// count is between -spareRefusals and maxRefusals.
	count int8
}

func (r *refusals) add(interval uint32) {
	forgiven := reviewSelections * int64(interval-cmp.Or(r.interval, interval))
	count := max(int64(r.count)-forgiven, -spareRefusals)

	r.count = int8(min(count+1, maxRefusals))
	r.interval = interval
}

// A refusedEntry is an entry with the verdict of a selection.
type refusedEntry struct {
	*Entry

	verdict *ledger.Skipped
}

// postponeStale counts the refusals of a selection, and postpones the stale entries if there are too many. The caller
// holds p.mu.
func (p *Pool) postponeStale(pending []ledger.Skipped, since Version) {
	if len(pending) == 0 || since < p.postponed.reviewed {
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
		p.postponed.add(e.Entry, e.verdict.Awaits)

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

	p.wakeOutdated(stale, since)
}

// countRefusals counts a selection against the entries that it has refused, and returns the stale ones. The caller
// holds p.mu.
func (p *Pool) countRefusals(pending []ledger.Skipped, since Version) (stale []refusedEntry) {
	for i := range pending {
		e := p.entries[pending[i].ID]
		if e == nil || e.rest != nil || !canBePostponed(e.Signed) || !isRejection(e.Code) {
			continue
		}

		e.refusals.add(p.postponed.intervals)

		isCurrent := e.Code == pending[i].Code && e.wallet.revised <= since
		if e.refusals.count == maxRefusals && isCurrent {
			stale = append(stale, refusedEntry{Entry: e, verdict: &pending[i]})
		}
	}

	return stale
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

	p.postponed.intervals++
	clear(p.postponed.tails)

	if len(p.postponed.entries) == 0 {
		return false
	}

	p.wakeAll(p.postponed.entries)
	p.postponed.reviewed = p.version
	p.postponed.fullSelections = reviewSelections

	return true
}
