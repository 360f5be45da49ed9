package ledger

import (
	"maps"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
)

// minCheckPart is the least number of intents that are worth a core of their own: each part reads the state of its wallets anew.
const minCheckPart = 8192

// checkEach checks each intent by itself, and fills in its lookup and its refusal.
func (c *checker) checkEach(intents []*intent.Intent, lookups []lookup, refusals []*intent.Error) {
	for n, i := range intents {
		if refusals[n] = c.checkAccess(i, &lookups[n]); refusals[n] == nil {
			refusals[n] = c.checkState(i, &lookups[n], 0)
		}
	}
}

// checkInParts does what checkEach does, with one goroutine and one checker per part. A checker numbers things in the order in which it meets them,
// so merging the parts in their order gives the same numbers as one walk.
func (c *checker) checkInParts(parts int, intents []*intent.Intent, lookups []lookup, refusals []*intent.Error) {
	start := func(part int) int { return len(intents) * part / parts }
	checkers := make([]*checker, parts)
	var wg sync.WaitGroup
	for p := 1; p < parts; p++ {
		from, to := start(p), start(p+1)
		checkers[p] = newChecker(c.o, c.now)
		wg.Go(func() { checkers[p].checkEach(intents[from:to], lookups[from:to], refusals[from:to]) })
	}
	c.checkEach(intents[:start(1)], lookups, refusals)
	wg.Wait()

	for p := 1; p < parts; p++ {
		c.merge(checkers[p], lookups[start(p):start(p+1)])
	}
}

// merge adds what another checker has read, and translates that checker's lookups into the numbers of this one.
func (c *checker) merge(part *checker, lookups []lookup) {
	c.fail(part.err)
	maps.Copy(c.items, part.items)
	maps.Copy(c.inflated, part.inflated)
	keys := make([]uint32, len(part.keys))
	for n, k := range part.keys {
		keys[n] = c.keyNumber(k)
	}

	accounts := mergeTable(&c.accounts, c.accountIndex, part.accounts, func(a *account) accountKey {
		a.wallet = keys[a.wallet]
		return accountKey{a.wallet, a.mint}
	})
	windows := mergeTable(&c.windows, c.windowIndex, part.windows, func(w *window) windowKey {
		w.windowKey = windowKey{keys[w.wallet], keys[w.signer]}
		return w.windowKey
	})
	sessions := mergeTable(&c.sessions, c.sessionIndex, part.sessions, func(s *liveSession) sessionKeyPair {
		s.wallet, s.signer = keys[s.wallet], keys[s.signer]
		return s.sessionKeyPair
	})

	for n := range lookups {
		f := &lookups[n]
		f.from, f.signer, f.window, f.session = keys[f.from], keys[f.signer], windows.of(f.window), sessions.of(f.session)
		f.payer, f.payee, f.fee, f.goods = accounts.of(f.payer), accounts.of(f.payee), accounts.of(f.fee), accounts.of(f.goods)
	}
}

// A renumbering maps the indices of a part's table to those of the merged one.
type renumbering []int32

func (r renumbering) of(n int32) int32 {
	if n < 0 {
		return n
	}
	return r[n]
}

// mergeTable appends the rows of a part that a table lacks. rekey translates a row's key numbers and returns its key in index.
func mergeTable[K comparable, V any](table *[]V, index map[K]int32, part []V, rekey func(*V) K) renumbering {
	out := make(renumbering, len(part))
	for n := range part {
		key := rekey(&part[n])
		at, ok := index[key]
		if !ok {
			at = int32(len(*table))
			index[key], *table = at, append(*table, part[n])
		}
		out[n] = at
	}
	return out
}
