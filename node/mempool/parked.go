package mempool

import (
	"cmp"
	"math"

	"github.com/google/btree"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A wallet is parked when a selection has found that it lacks the funds for all of its waiting intents. Later selections leave it out, unless one of
// their intents pays it. It is unparked when its intents, its state or the time can give another verdict (docs/decisions/0029-parked-wallets.md).

// parking has the parked wallets. The waiting entries of a wallet are all here, or all in indexes.waiting.
type parking struct {
	entries *order                 // by arrival
	wallets *btree.BTreeG[*wallet] // by parkedUntil
	buys    map[intent.ID]entrySet // by ask
}

func newParking() parking {
	unparksSooner := func(a, b *wallet) bool {
		return cmp.Or(cmp.Compare(a.parkedUntil, b.parkedUntil), cmp.Compare(a.changed, b.changed)) < 0
	}
	return parking{btree.NewG(degree, older), btree.NewG(degree, unparksSooner), map[intent.ID]entrySet{}}
}

// A Version counts the changes of a pool's wallets.
type Version uint64

// Version returns the pool's version. A caller that will park wallets reads it before it selects.
func (p *Pool) Version() Version {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.version
}

// Park parks the wallets whose waiting intents are all unfunded. Those verdicts must be of a selection from all that Proposable returned. Wallets that have
// changed since the version are not parked, because their verdicts are out of date.
func (p *Pool) Park(pending []ledger.Skipped, since Version) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for w, v := range p.verdicts(pending, since) {
		if !v.parks(w) {
			continue
		}

		p.park(w, v.until)
		for _, q := range w.queue {
			if ask := p.askOf(q.Entry); ask != nil {
				p.touch(ask.wallet)
			}
		}
	}
}

// A verdict has the number of a wallet's unfunded intents, and the earliest of their RecheckAt.
type verdict struct {
	unfunded int
	until    int64
}

// parks reports whether the verdict is on all waiting intents of a wallet, and holds for every seed. The seed orders intents of one nonce, which
// different signing keys can have.
func (v verdict) parks(w *wallet) bool {
	nonces := make(map[uint64]bool, v.unfunded)
	for _, e := range w.queue {
		if nonces[e.Signed.Nonce] {
			return false
		}
		nonces[e.Signed.Nonce] = true
	}
	return len(nonces) == v.unfunded && v.until != 0
}

// verdicts sums up a selection for the wallets that it can park. The caller holds p.mu.
func (p *Pool) verdicts(pending []ledger.Skipped, since Version) map[*wallet]verdict {
	out := map[*wallet]verdict{}
	var sellers []*wallet
	for i := range pending {
		s, e := &pending[i], p.entries[pending[i].ID]
		if e == nil {
			continue
		}

		if ask := p.askOf(e); ask != nil {
			sellers = append(sellers, ask.wallet)
		}
		if s.Unfunded && p.unchanged(e, since) && !e.wallet.isParked() {
			v := out[e.wallet]
			out[e.wallet] = verdict{v.unfunded + 1, min(cmp.Or(v.until, math.MaxInt64), s.RecheckAt)}
		}
	}

	// A rejected buy can keep its seller from another buyer's money, or from spending the tokens on offer.
	for _, w := range sellers {
		delete(out, w)
	}
	return out
}

// unchanged reports whether an entry's wallet is as it was at a version, and its ask is still pooled. The caller holds p.mu.
func (p *Pool) unchanged(e *Entry, since Version) bool {
	return e.wallet.changed <= since && (e.Signed.Kind != intent.Buy || p.askOf(e) != nil)
}

// Unpark notes that the state of wallets has changed.
func (p *Pool) Unpark(wallets []intent.Key) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range wallets {
		if w := p.wallets[key]; w != nil {
			p.touch(w)
		}
	}
}

// UnparkDue unparks the wallets whose verdicts end by a time, in unix seconds, and reports whether there were any.
func (p *Pool) UnparkDue(now int64) (unparked bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for w, ok := p.parked.wallets.Min(); ok && w.parkedUntil <= now; w, ok = p.parked.wallets.Min() {
		p.touch(w)
		unparked = true
	}
	return unparked
}

// UnparkAll unparks all wallets, for a state whose differences are unknown.
func (p *Pool) UnparkAll() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.wallets {
		p.touch(w)
	}
}

// touch unparks a wallet and gives it a new version. It comes before every change of the wallet's entries. The caller holds p.mu.
func (p *Pool) touch(w *wallet) {
	if w.isParked() {
		p.unpark(w)
	}
	p.version++
	w.changed = p.version
}

// touchParties touches the wallets whose verdicts can depend on an entry that leaves: its own, its seller's and its buyers'. The caller holds p.mu.
func (p *Pool) touchParties(e *Entry) {
	p.touch(e.wallet)
	if ask := p.askOf(e); ask != nil {
		p.touch(ask.wallet)
	}
	for buy := range p.parked.buys[e.ID] {
		p.touch(buy.wallet)
	}
}

func (p *Pool) park(w *wallet, until int64) {
	w.parkedUntil = until
	p.parked.wallets.ReplaceOrInsert(w)

	for _, q := range w.queue {
		e := q.Entry
		p.indexes.waiting.Delete(e)
		p.parked.entries.ReplaceOrInsert(e)
		if ask := e.Signed.Ask; ask != nil {
			if p.parked.buys[*ask] == nil {
				p.parked.buys[*ask] = entrySet{}
			}
			p.parked.buys[*ask][e] = struct{}{}
		}
	}
}

func (p *Pool) unpark(w *wallet) {
	p.parked.wallets.Delete(w)
	w.parkedUntil = 0

	for _, q := range w.queue {
		e := q.Entry
		p.parked.entries.Delete(e)
		p.indexes.waiting.ReplaceOrInsert(e)
		if ask := e.Signed.Ask; ask != nil {
			if delete(p.parked.buys[*ask], e); len(p.parked.buys[*ask]) == 0 {
				delete(p.parked.buys, *ask)
			}
		}
	}
}

// unparkedAndPayees returns the waiting entries of the wallets that are not parked, and of the parked wallets that those pay, directly or through others.
// ok is false if they are more than limit. The caller holds p.mu.
func (p *Pool) unparkedAndPayees(limit int) (list []*Entry, ok bool) {
	if p.indexes.waiting.Len() > limit {
		return nil, false
	}
	list = make([]*Entry, 0, p.indexes.waiting.Len())
	p.indexes.waiting.Ascend(func(e *Entry) bool {
		list = append(list, e)
		return true
	})
	if p.parked.wallets.Len() == 0 {
		return list, true
	}

	added := map[*wallet]bool{}
	for i := 0; i < len(list) && len(list) <= limit; i++ { // the list grows
		if w := p.payee(list[i]); w != nil && w.isParked() && !added[w] {
			added[w] = true
			for _, q := range w.queue {
				list = append(list, q.Entry)
			}
		}
	}
	return list, len(list) <= limit
}

// payee returns the wallet that an entry pays, if that has intents here. The caller holds p.mu.
func (p *Pool) payee(e *Entry) *wallet {
	if e.Signed.Kind == intent.Pay {
		return p.wallets[*e.Signed.To]
	}
	if ask := p.askOf(e); ask != nil {
		return ask.wallet
	}
	return nil
}

func (w *wallet) isParked() bool { return w.parkedUntil != 0 }
