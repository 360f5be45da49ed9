package mempool

import (
	"github.com/phantom-paradox/paradox/ledger"
)

// keptContents bounds the bundles whose contents a pool remembers. Full ones then hold three batches of the default
// size. The contents share their intents with the entries, and keep at most 32,768 that have left the pool.
const keptContents = 128

// KeepContents remembers the intents of a bundle, in its order, while it carries a pooled one. Each must be valid by
// its bytes and by the signature that it has there. The caller must not change the list afterwards.
func (p *Pool) KeepContents(bundle ledger.CID, intents []ledger.BundleIntent) {
	p.mu.RLock()
	defer p.mu.RUnlock()

	if p.bundles[bundle] > 0 {
		p.contents.Add(bundle, intents)
	}
}

// Contents returns what KeepContents was given for one of the latest bundles. The caller need not decode or verify
// those intents again, and must not change them.
func (p *Pool) Contents(bundle ledger.CID) ([]ledger.BundleIntent, bool) {
	return p.contents.Get(bundle)
}
