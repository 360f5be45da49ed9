package client

import (
	"os"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// holdMargin is how long a nonce is held after its intent's lifetime, because leaders' clocks differ.
const holdMargin = time.Minute

// A nonceKey is one nonce of a wallet's signing key.
type nonceKey struct {
	wallet, signer intent.Key
	nonce          uint64
}

// A hold keeps a nonce for a record, because a node that has not seen the intent would offer it again.
// An unused nonce stops the key's window, so no hold is forever.
type hold struct {
	record *record
	until  time.Time
	// weak reports whether the intent is not known to be on its way. Such a hold yields to a wish that
	// finds no other nonce.
	weak bool
}

func keyOf(r *record) nonceKey { return nonceKeyOf(r.last()) }

func nonceKeyOf(s *intent.Signed) nonceKey {
	return nonceKey{s.From, s.SigningKey(), s.Nonce}
}

// hold holds a record's nonce for its lifetime. The caller holds o.mu.
func (o *Outbox) hold(r *record, weak bool) {
	lifetime := time.Duration(r.last().Expires-r.last().Created) * time.Second
	h := hold{record: r, until: r.written.Add(lifetime + holdMargin), weak: weak}
	if old, ok := o.held[keyOf(r)]; !ok || !old.until.After(h.until) || old.record.name == r.name {
		o.held[keyOf(r)] = h
	}
}

// weaken lets a record's hold yield. The caller holds o.mu.
func (o *Outbox) weaken(r *record) {
	if h, ok := o.held[keyOf(r)]; ok && h.record.name == r.name {
		h.weak = true
		o.held[keyOf(r)] = h
	}
}

// refresh reads the holds from the files at the first call, and removes those that have ended. The
// caller holds o.mu.
func (o *Outbox) refresh() error {
	if o.held == nil {
		records, err := o.readAll()
		if err != nil {
			return err
		}

		o.held, o.open = map[nonceKey]hold{}, map[string]*record{}
		for _, r := range records {
			if o.hold(r, true); r.suffix == openSuffix {
				o.open[r.name] = r
			}
		}
	}

	now := time.Now()
	if now.Sub(o.swept) < holdMargin {
		return nil
	}
	o.swept = now
	for key, h := range o.held {
		if now.After(h.until) {
			delete(o.held, key)
			if h.record.last().Kind == intent.Ask {
				_ = os.Remove(o.withdrawalPath(key)) // most asks have none
			}
			if h.record.suffix == sentSuffix {
				_ = o.remove(h.record.name) // a file that stays holds nothing, and is tried again by the next process
			}
		}
	}
	return nil
}

// freeNonce returns the lowest nonce of a window that is neither in use nor held. The caller holds o.mu.
func (o *Outbox) freeNonce(w *Nonce) (uint64, error) {
	if w.Next == 0 {
		return 0, ErrNonceWindowFull
	}

	weak := uint64(0)
	for n := w.Next; n-w.Floor <= ledger.NonceWindow; n++ {
		key := nonceKey{w.Wallet, w.Signer, n}

		switch h, held := o.held[key]; {
		case isTaken(w, n):
		case !held && o.awaitsSuccessor(key):
			if o.upkeep == nil && weak == 0 { // This caller may never finish the move.
				weak = n
			}
		case !held:
			return n, nil
		case h.weak && weak == 0:
			weak = n
		}
	}

	if weak == 0 {
		return 0, ErrNonceWindowFull
	}
	return weak, nil
}

// isTaken reports whether the node knows a nonce from w.Next on to be in use.
func isTaken(w *Nonce, n uint64) bool {
	return n-w.Next < uint64(len(w.Taken)) && w.Taken[n-w.Next] == '1'
}
