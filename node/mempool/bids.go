package mempool

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A seller can pool the buy of a bid at any time, also of one that was lost long ago. That must not get in the way of
// the bidder's other intents (docs/spec/bids.md).

// isBid reports whether an entry is the buy of a bid. The caller holds p.mu.
func (p *Pool) isBid(e *Entry) bool {
	ask := p.askOf(e)
	return ask != nil && ledger.AcceptsBid(&ask.Signed.Intent)
}

// isDeadBid reports whether a selection has found that a sale or the end of a session has ended a bid. Its nonce then
// counts as free, and the next intent with that nonce takes its place. The caller holds p.mu.
func (p *Pool) isDeadBid(e *Entry) bool {
	return (e.Code == intent.AskTaken || e.Code == intent.NotTheOwner || e.outlivesSession()) && p.isBid(e)
}
