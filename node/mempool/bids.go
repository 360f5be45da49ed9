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

// isFailedBid reports whether a selection has found that a bid has ended or is not covered. Its nonce then counts as
// free, as before its submission, and the next intent with that nonce takes its place. The caller holds p.mu.
func (p *Pool) isFailedBid(e *Entry) bool {
	hasEnded := e.Code == intent.AskTaken || e.Code == intent.NotTheOwner || e.outlivesSession()
	isUncovered := e.Code == intent.Uncovered || e.Code.IsOverLimit()

	return (hasEnded || isUncovered) && e.ReservedBy == 0 && p.isBid(e)
}
