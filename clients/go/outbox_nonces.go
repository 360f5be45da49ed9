package client

import (
	"cmp"
	"os"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/wish"
	"github.com/phantom-paradox/paradox/ledger"
)

// holdMargin is how long a nonce is held after its intent's lifetime, because leaders' clocks differ.
const holdMargin = time.Minute

// refusedReach is how many nonces a key goes on before a refused wish without a reference yields its own. Few of those
// are repeated so late, and the gap must close long before the window is full.
const refusedReach = 128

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

// isRefused reports whether the hold is that of a refused wish without a reference, on which no call works.
func (h hold) isRefused() bool {
	return h.weak && h.record.suffix == openSuffix && h.record.stage == wish.Refused
}

// yields reports whether the hold gives way to a wish that finds no other nonce. So does that of a payment which the
// node has lost, although it has nearly all later intents.
func (h hold) yields(w *Nonce) bool {
	if h.weak || len(w.Taken) <= bidReach {
		return h.weak
	}

	last := h.record.last()

	return last.Kind == intent.Pay && last.Nonce == w.Next && time.Since(h.record.written) > holdMargin
}

func keyOf(r *record) nonceKey { return nonceKeyOf(r.last()) }

func nonceKeyOf(s *intent.Signed) nonceKey {
	return nonceKey{s.From, s.SigningKey(), s.Nonce}
}

// heldUntil returns the end of a record's lifetime, or for a refused one that of its retry period.
func (r *record) heldUntil() time.Time {
	lifetime := time.Duration(r.last().Expires-r.last().Created) * time.Second
	end := r.written.Add(lifetime + holdMargin)
	if retry := time.Unix(r.retryUntil, 0); r.stage == wish.Refused && retry.After(end) {
		return retry
	}
	return end
}

// hold holds a record's nonce, unless another that may still settle holds it for longer. The caller holds o.mu.
func (o *Outbox) hold(r *record, weak bool) {
	h := hold{record: r, until: r.heldUntil(), weak: weak}
	old, ok := o.held[keyOf(r)]
	isLater := !old.until.After(h.until)
	hasYielded := r.stage == wish.New || old.isRefused()
	if !ok || old.record.name == r.name || (r.stage != wish.Refused && (isLater || hasYielded)) {
		o.held[keyOf(r)] = h
	}
	o.indexRefund(r)
}

// weaken lets a record's hold yield. The caller holds o.mu.
func (o *Outbox) weaken(r *record) {
	if h, ok := o.held[keyOf(r)]; ok && h.record.name == r.name {
		h.weak = true
		o.held[keyOf(r)] = h
	}
}

// load reads the holds from the files at the first call. The caller holds o.mu.
func (o *Outbox) load() error {
	if o.held != nil {
		return nil
	}

	records, damaged, err := o.readIntact()
	if err != nil {
		return err
	}

	o.held, o.open, o.refunds = map[nonceKey]hold{}, map[string]*record{}, map[string][]string{}
	o.damaged = damaged
	o.sent = map[string]*record{}
	for _, r := range records {
		switch o.hold(r, true); r.suffix {
		case openSuffix:
			o.open[r.name] = r
		case sentSuffix:
			o.sent[r.name] = r
		}
	}
	o.noneOpen.Store(len(o.open) == 0)
	return nil
}

// refresh is load, and removes the holds that have ended. The caller holds o.mu.
func (o *Outbox) refresh() error {
	if err := o.load(); err != nil {
		return err
	}

	now := time.Now()
	if now.Sub(o.swept) < holdMargin {
		return nil
	}
	o.swept = now
	for name, r := range o.open {
		if r.stage == wish.Refused && o.busy[name] == nil && now.After(r.heldUntil()) && o.remove(name) == nil {
			delete(o.open, name)
		}
	}

	for key, h := range o.held {
		if now.After(h.until) {
			delete(o.held, key)
			if h.record.last().Kind == intent.Ask {
				_ = os.Remove(o.withdrawalPath(key)) // most asks have none
			}
		}
	}

	o.sweepSent(now)
	return nil
}

// freeNonce returns the lowest nonce of a window that is neither in use nor held, or that of a refused wish which is
// more than reach below it. The caller holds o.mu.
func (o *Outbox) freeNonce(w *Nonce, reach uint64) (uint64, error) {
	if w.Next == 0 {
		return 0, ErrNonceWindowFull
	}

	var weak, refused uint64
	for n := w.Next; n-w.Floor <= ledger.NonceWindow; n++ {
		key := nonceKey{w.Wallet, w.Signer, n}
		if refused != 0 && n-refused > reach {
			return refused, nil
		}

		switch h, held := o.held[key]; {
		case isTaken(w, n):
		case !held && o.awaitsSuccessor(key):
			if o.upkeep == nil && weak == 0 { // This caller may never finish the move.
				weak = n
			}
		case !held:
			return n, nil
		case h.isRefused():
			refused = cmp.Or(refused, n)
		case h.yields(w) && weak == 0:
			weak = n
		}
	}

	if weak == 0 && refused == 0 {
		return 0, ErrNonceWindowFull
	}
	return cmp.Or(weak, refused), nil
}

// isTaken reports whether the node knows a nonce from w.Next on to be in use.
func isTaken(w *Nonce, n uint64) bool {
	return n-w.Next < uint64(len(w.Taken)) && w.Taken[n-w.Next] == '1'
}
