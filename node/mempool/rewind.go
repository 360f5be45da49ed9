package mempool

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// Rewind takes back what a clock that was ahead has left in the pool: times of arrival after now, in unix
// milliseconds, which would keep intents from being proposed, and the reason `expired` of intents that have not
// expired. It walks the whole pool, does not change the disk, and reports whether it has found anything.
func (p *Pool) Rewind(now int64) (found bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	isAhead := func(r Ref) bool { return r.Received > now }

	var ahead []*Entry

	for _, e := range p.entries {
		if e.Code == intent.Expired && e.Signed.Expires > now/1000 {
			p.wake(e)
			p.setStuck(e, e.Signed.Kind == intent.Ask)
			e.Code = ""
			e.Detail = ""
			found = true
		}

		if e.Received > now || slices.ContainsFunc(e.Bundles, isAhead) {
			ahead = append(ahead, e)
		}
	}

	slices.SortFunc(ahead, byArrival)

	for _, e := range ahead {
		p.wake(e)
		p.indexes.remove(e)

		e.Received = min(e.Received, now)
		e.Bundles = slices.Clone(e.Bundles) // copies of the entry share them

		for i := range e.Bundles {
			e.Bundles[i].Received = min(e.Bundles[i].Received, now)
		}

		p.indexes.add(e)
	}

	return found || len(ahead) > 0
}
