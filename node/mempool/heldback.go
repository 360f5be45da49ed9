package mempool

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Confirmed intents keep their places and their nonces until their height is settled. A leader therefore closes the
// height early when a wallet comes near one of its limits (docs/spec/slices.md).

// nearLimit reports whether n has reached seven eighths of a limit.
func nearLimit(n, limit int) bool { return n*8 >= limit*7 }

// HoldsBack reports whether a wallet with intents that a height holds is near a limit: that of a lane, of a key's nonce
// window, or of a pool so full that it limits every wallet. It does not examine a wallet again that has not changed.
func (p *Pool) HoldsBack(height uint64) bool {
	near, unlessFunded := p.walletsNearLimits(height)
	if near {
		return true
	}

	gate := p.gate.Load()
	unlessFunded = slices.DeleteFunc(unlessFunded, func(e *Entry) bool { return gate.fundsOf(e.Signed).any })

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range unlessFunded {
		p.indexes.reexamine(e.wallet) // the next call has the same answer
	}
	return len(unlessFunded) > 0
}

// reexamine makes HoldsBack look at a wallet, if it has a held entry.
func (x *indexes) reexamine(w *wallet) {
	if w.held > 0 && !w.unexamined {
		w.unexamined = true
		x.unexamined[w] = true
	}
}

func (x *indexes) examined(w *wallet) {
	w.unexamined = false
	delete(x.unexamined, w)
}

// walletsNearLimits is the part of HoldsBack that holds the lock. unlessFunded has an intent of each wallet that is
// near the limit of a wallet without funds.
func (p *Pool) walletsNearLimits(height uint64) (near bool, unlessFunded []*Entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.indexes.held[height]) > 0 && len(p.entries) >= p.most*coveredFrom/4 {
		return true, nil
	}

	var cleared []*wallet
	for w := range p.indexes.unexamined {
		if w.heldBy != height {
			continue
		}
		if w.nearLaneLimit(true) || w.nearNonceLimit() {
			return true, nil
		}
		cleared = append(cleared, w)
	}

	for _, w := range cleared {
		p.indexes.examined(w)
		if w.nearLaneLimit(false) {
			unlessFunded = append(unlessFunded, w.first)
		}
	}
	return false, unlessFunded
}

func (w *wallet) nearLaneLimit(funded bool) bool {
	for l := range lanes {
		if nearLimit(w.places[l], l.limit(funded)) {
			return true
		}
	}
	return false
}

// nearNonceLimit reports whether a key of the wallet has a pooled nonce most of a nonce window above a held one.
func (w *wallet) nearNonceLimit() bool {
	for _, nonces := range w.sessionNonces {
		if spansWindow(nonces) {
			return true
		}
	}
	return spansWindow(w.nonces)
}

func spansWindow(nonces map[nonceUse]*Entry) bool {
	lowestHeld, highest := uint64(intent.MaxInt), uint64(0)
	for _, e := range nonces {
		highest = max(highest, e.Signed.Nonce)
		if e.ReservedBy != 0 {
			lowestHeld = min(lowestHeld, e.Signed.Nonce)
		}
	}
	return highest >= lowestHeld+ledger.NonceWindow*7/8
}
