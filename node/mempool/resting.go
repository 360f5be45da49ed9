package mempool

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/google/btree"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An entry rests when a selection has refused it whatever the funds are. It then affects no other intent, so it leaves
// its wallet's queue until something happens that it waits for (docs/decisions/0029-parked-wallets.md).

// A rest is why an entry is out of its wallet's queue.
type rest struct {
	// The verdict holds for selections with from <= time < until, in unix seconds.
	from, until int64
	// awaits is what it depends on beside its own wallet, or the zero value.
	awaits ledger.Subject
}

// resting has the entries that rest, by the two ends of their time. They are also among the parked entries.
type resting struct{ byFrom, byUntil *order }

func newResting() resting {
	by := func(time func(*rest) int64) *order {
		return btree.NewG(degree, func(a, b *Entry) bool {
			return cmp.Or(cmp.Compare(time(a.rest), time(b.rest)), byArrival(a, b)) < 0
		})
	}

	return resting{byFrom: by(func(r *rest) int64 { return r.from }), byUntil: by(func(r *rest) int64 { return r.until })}
}

// ownSubject returns the part of its own wallet on which the refusal of an intent can depend: all sessions for a new
// one, and otherwise the key that it revokes or that has signed it.
func ownSubject(s *intent.Signed) ledger.Subject {
	if s.Kind == intent.Session {
		return ledger.Subject{Wallet: s.From}
	}

	key, _ := ledger.SessionKeyOf(&s.Intent)

	return ledger.Subject{Wallet: s.From, Key: cmp.Or(key, s.From)}
}

// mayRest reports whether a verdict lets an entry rest, and still holds. The caller holds p.mu.
func (p *Pool) mayRest(e *Entry, s *ledger.Skipped, since Version) bool {
	hasReason := e.Code == s.Code || e.Code == intent.Expired
	if s.RestsFrom == 0 || e.rest != nil || !hasReason || e.wallet.stateVersion > since {
		return false
	}

	// A selection counts its own revokes, so the wallet's other verdicts change with one that waits.
	if e.Signed.Kind != intent.Revoke && e.wallet.queue[0].Signed.Kind == intent.Revoke {
		return false
	}

	if s.Awaits == (ledger.Subject{}) {
		ask := p.askOf(e)
		return ask == nil || ask.ReservedBy != 0 // A free ask was too new for the selection.
	}

	if e.Signed.Kind == intent.Buy && s.Awaits.Item != "" && p.askOf(e) == nil {
		return false
	}

	other := p.wallets[s.Awaits.Wallet]

	return p.unparked <= since && (other == nil || other.stateVersion <= since)
}

// putToRest takes an entry out of its wallet's queue. The caller holds p.mu.
func (p *Pool) putToRest(e *Entry, s *ledger.Skipped) {
	if e.wallet.isParked() {
		p.unpark(e.wallet)
	}

	e.rest = &rest{from: s.RestsFrom, until: cmp.Or(s.RecheckAt, math.MaxInt64), awaits: s.Awaits}
	p.resting.byFrom.ReplaceOrInsert(e)
	p.resting.byUntil.ReplaceOrInsert(e)
	p.waiters.add(ownSubject(e.Signed), e)
	p.waiters.add(s.Awaits, e)

	p.indexes.lines.remove(e)
	p.parkEntry(e)
}

// wake makes an entry a candidate again, whether it rests or its wallet is parked. The caller holds p.mu.
func (p *Pool) wake(e *Entry) {
	p.touch(e.wallet)
	delete(p.postponed.entries, e)

	if e.rest == nil {
		return
	}

	p.resting.byFrom.Delete(e)
	p.resting.byUntil.Delete(e)
	p.waiters.remove(ownSubject(e.Signed), e)
	p.waiters.remove(e.rest.awaits, e)
	e.rest = nil

	p.indexes.lines.add(e)
	p.unparkEntry(e)

	if e.Signed.Kind == intent.Revoke {
		p.sessionsChanged(e.Signed)
	}
}

// wakeAll wakes entries in the order of their arrival, in which their wallets then get in line. The caller holds p.mu.
func (p *Pool) wakeAll(entries entrySet) {
	if len(entries) == 0 {
		return
	}

	for _, e := range slices.SortedFunc(maps.Keys(entries), byArrival) {
		p.wake(e)
	}
}

// wakeDue wakes the entries whose rest ends by a time, and reports whether there were any. The caller holds p.mu.
func (p *Pool) wakeDue(now int64) (woken bool) {
	for e, ok := p.resting.byUntil.Min(); ok && e.rest.until <= now; e, ok = p.resting.byUntil.Min() {
		p.wake(e)

		woken = true
	}

	return woken
}

// WakeFor wakes the entries whose verdicts do not hold at the time of a selection, in unix seconds. With a window, that
// time is ahead of the clock, and goes back if the height falls back to a free header.
func (p *Pool) WakeFor(at int64) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.wakeDue(at)

	for e, ok := p.resting.byFrom.Max(); ok && e.rest.from > at; e, ok = p.resting.byFrom.Max() {
		p.wake(e)
	}
}
