package mempool

import (
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/ledger"
)

// A wallet that has changed can close a loop through postponed entries. So a selection follows its payments to the
// nearest of them. Each wallet has an allowance of its own for that, which strangers cannot use up.

const (
	// nearbyPerWallet is how many entries a wallet that is not parked can bring into a selection.
	nearbyPerWallet = 128
	// nearbyPerIntent is what each of its intents adds to that, unless it is postponed itself.
	nearbyPerIntent = 16
	// minNearby is what a wallet can still bring into a selection that others have filled.
	minNearby = 16
)

// withNearby adds the entries near the wallets that are not parked to a list. Once that has limit entries, each
// further wallet adds at most minNearby. The caller holds p.mu.
func (p *Pool) withNearby(list []*Entry, limit int) []*Entry {
	if len(p.postponed.entries) == 0 {
		return list
	}

	listed := make(map[*Entry]bool, len(list))
	for _, e := range list {
		listed[e] = true
	}

	searched := map[*wallet]bool{}

	p.indexes.waiting.Ascend(func(waiting *Entry) bool {
		if searched[waiting.wallet] {
			return true
		}

		searched[waiting.wallet] = true

		for _, e := range p.nearby(waiting.wallet, max(limit-len(list), minNearby)) {
			if !listed[e] {
				listed[e] = true
				list = append(list, e)
			}
		}

		return true
	})

	return list
}

// nearby returns a wallet's queue, and at most limit entries that it can fund, nearest first. The caller holds p.mu.
func (p *Pool) nearby(start *wallet, limit int) []*Entry {
	s := search{pool: p, allowance: nearbyPerWallet, visited: map[*wallet]bool{}}

	for _, q := range start.queue {
		s.found = append(s.found, q.Entry)

		if !p.postponed.has(q.Entry) {
			s.allowance += nearbyPerIntent
		}
	}

	s.allowance = min(s.allowance, limit)
	s.takeTails(start)

	for i := 0; i < len(s.found) && s.allowance > 0; i++ { // The list grows.
		price, goods := p.credits(s.found[i])

		s.visit(p.wallets[price.Wallet])
		s.visitBuyers(price)
		s.visitBuyers(goods)
	}

	return s.found
}

// A search walks breadth-first from payers to payees. It skips what exceeds its allowance.
type search struct {
	pool      *Pool
	allowance int
	visited   map[*wallet]bool
	found     []*Entry
}

// visit takes the entries of a parked wallet. Any other wallet starts a search of its own.
func (s *search) visit(w *wallet) {
	if w == nil || !w.isParked() || s.visited[w] || len(w.queue) > s.allowance {
		return
	}

	s.visited[w] = true
	s.allowance -= len(w.queue)

	for _, q := range w.queue {
		s.found = append(s.found, q.Entry)
	}

	s.takeTails(w)
}

// visitBuyers visits the wallets whose buys wait for a holding.
func (s *search) visitBuyers(holding ledger.Subject) {
	for _, buys := range [...]entrySet{s.pool.waiters.of(holding), s.pool.postponed.waiters.of(holding)} {
		if len(buys) == 0 || len(buys) > fewWaiters {
			continue
		}

		for _, buy := range slices.SortedFunc(maps.Keys(buys), byArrival) {
			s.visit(buy.wallet)
		}
	}
}

// takeTails takes all postponed entries of an account or none, so that no entry overtakes another.
func (s *search) takeTails(w *wallet) {
	postponed := &s.pool.postponed

	for _, m := range s.pool.net.Mints {
		tails := postponed.tails[account{wallet: w.first.Signed.From, mint: m.Mint}]

		size := 0
		for _, t := range tails {
			size += len(t.entries)
		}

		if size == 0 || size > s.allowance {
			continue
		}

		entries := make([]*Entry, 0, size)
		for _, t := range tails {
			entries = slices.AppendSeq(entries, maps.Keys(t.entries))
		}

		entries = slices.DeleteFunc(entries, func(e *Entry) bool { return !postponed.has(e) })
		slices.SortFunc(entries, byArrival)

		s.allowance -= size
		s.found = append(s.found, entries...)
	}
}
