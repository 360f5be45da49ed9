package ledger

import "github.com/phantom-paradox/paradox/intent"

// CanStillSell reports whether an ask can be bought now or later, for example after its seller has made a deposit.
// That is so until it expires, its nonce is used, or it is superseded whatever its seller buys next.
// now is in unix seconds.
func (l *Outlook) CanStillSell(ask *intent.Intent, now int64) (bool, error) {
	// A header with an earlier time can be under way.
	if ask.Expires < now-tolerance || l.view.isUsedNonce(ask) {
		return false, l.view.err
	}

	superseded := l.view.supersededAfter(stampOf(ask), ask) != nil

	return !superseded, l.view.err
}
