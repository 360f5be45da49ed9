package ledger

import (
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// A bid lies outside the pools until the seller submits it, and its buy can be dated ahead. The memo of its ask lets
// a leader apply the cutoffs all the same (docs/spec/bids.md).
const (
	// BidMemo begins the memo of an ask that accepts a bid. The time at which the bid was signed follows.
	BidMemo = "paradox bid "
	// MaxTries is the most asks, with consecutive nonces, that the closing of a lot can submit.
	MaxTries = 8
)

// bidPlaced returns when the bid that an ask accepts was signed, in unix seconds. ok is false for any other ask.
func bidPlaced(ask *intent.Intent) (placed int64, ok bool) {
	rest, ok := strings.CutPrefix(ask.Memo, BidMemo)
	if !ok || ask.To == nil {
		return 0, false
	}

	digits, _, ok := strings.Cut(rest, " ")
	placed, err := strconv.ParseInt(digits, 10, 64)

	return placed, ok && err == nil
}

// supersedesBid reports whether an ask accepts a bid on a lot that has sold, or one from before the seller's own buy.
func (c Cutoff) supersedesBid(ask *intent.Intent) bool {
	_, ok := bidPlaced(ask)
	afterTries := Stamp{Created: c.Ended.Created, Nonce: c.Ended.Nonce + MaxTries}

	return ok && stampOf(ask).before(laterStamp(afterTries, c.Bought))
}

// BidsUntil returns the time up to which the cutoff of a key supersedes its bids, in unix seconds.
func (c Cutoff) BidsUntil() int64 { return max(c.Ended.Created, c.Revoked-1) }

// supersededBid returns the refusal of a buy that a session key has signed as a bid before its session ended, or nil.
func (v *cutoffView) supersededBid(buy, ask *intent.Intent) *intent.Error {
	placed, ok := bidPlaced(ask)
	if !ok || buy.Signer == nil {
		return nil
	}

	revoked := v.cutoff(Subject{Wallet: buy.From, Key: *buy.Signer})
	ended := v.cutoff(Subject{Wallet: buy.From, Key: *buy.Signer, Mint: *buy.Mint}).with(revoked)

	if placed <= ended.BidsUntil() {
		return refuse(intent.SessionExpired, "signer", "the bid was signed under an earlier session of the key")
	}

	return nil
}
