package client

import (
	"cmp"
	"maps"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// holdMargin is how long a nonce is held after its intent's lifetime, because leaders' clocks differ.
const holdMargin = time.Minute

// maxLoaded is the number of nonces beyond which an outbox forgets that it has read those without a hold.
const maxLoaded = 16 * ledger.NonceWindow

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

// heldUntil returns the end of a record's lifetime, or the later time up to which 0.10.0 has kept a refused one.
func (r *record) heldUntil() time.Time {
	lifetime := time.Duration(r.last().Expires-r.last().Created) * time.Second
	end := r.written.Add(lifetime + holdMargin)
	if retry := time.Unix(r.retryUntil, 0); r.stage == outboxstate.Refused && retry.After(end) {
		return retry
	}
	return end
}

// hold holds a record's nonce, unless another that may still settle holds it for longer. The caller holds o.mu.
func (o *Outbox) hold(r *record, weak bool) {
	h := hold{record: r, until: r.heldUntil(), weak: weak}
	old, ok := o.holdOn(keyOf(r))
	if !ok || old.record.name == r.name || !old.until.After(h.until) || r.stage == outboxstate.New {
		o.held[keyOf(r)] = h
	}
	o.indexRefund(r)
}

// weaken lets a record's hold yield. The caller holds o.mu.
func (o *Outbox) weaken(r *record) {
	if h, ok := o.held[keyOf(r)]; ok && h.record.name == r.name { // One that is loaded later is weak.
		h.weak = true
		o.held[keyOf(r)] = h
	}
}

// holdOn returns the hold on a nonce. The caller holds o.mu.
func (o *Outbox) holdOn(key nonceKey) (_ hold, isHeld bool) {
	_ = o.loadNonce(key) // The choice of a nonce reports that.
	h, isHeld := o.held[key]

	return h, isHeld
}

// loadNonce reads the hold on a nonce from the files, unless it has done so before. The caller holds o.mu.
func (o *Outbox) loadNonce(key nonceKey) error {
	if o.held == nil || o.loaded[key] {
		return nil
	}

	records, err := o.readSharing(key)
	if err != nil {
		return err
	}

	o.loaded[key] = true

	for _, r := range records {
		isKnown := o.held[key].record != nil && o.held[key].record.name == r.name
		if !isKnown && r.heldUntil().After(o.swept) {
			o.hold(r, true)
		}
	}

	return nil
}

// load reads the active files at the first call. The caller holds o.mu.
func (o *Outbox) load() error {
	if o.held != nil {
		return nil
	}

	files, err := o.findFiles(dirindex.Active)
	if err != nil {
		return err
	}

	records, damaged, err := o.readFiles(files)
	if err != nil {
		return err
	}

	o.held, o.unnamed, o.refunds = map[nonceKey]hold{}, map[string]*record{}, map[string][]string{}
	o.loaded, o.damaged = map[nonceKey]bool{}, damaged

	for _, r := range records {
		o.hold(r, true)
		o.indexUnnamed(r)
	}

	for _, key := range withdrawalsAmong(files) { // The end of its ask's hold removes such a file.
		_ = o.loadNonce(key) // The next process tries again.
	}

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
	for key, h := range o.held {
		if now.After(h.until) {
			delete(o.held, key)
			if h.record.last().Kind == intent.Ask {
				_ = o.removeFiles(withdrawalFile(key)) // most asks have none
			}
		}
	}

	if len(o.loaded) > maxLoaded {
		maps.DeleteFunc(o.loaded, func(key nonceKey, _ bool) bool { return o.held[key].record == nil })
	}

	o.sweepUnnamed(now)

	return nil
}

// freeNonce returns the lowest nonce of a window that is neither in use nor held. The caller holds o.mu.
func (o *Outbox) freeNonce(w *Nonce) (uint64, error) {
	if w.Next == 0 {
		return 0, ErrNonceWindowFull
	}

	settled := o.settledHoldsOf(nonceKey{wallet: w.Wallet, signer: w.Signer})

	var weak uint64
	for n := w.Next; n-w.Floor <= ledger.NonceWindow; n++ {
		if isTaken(w, n) {
			continue
		}

		key := nonceKey{w.Wallet, w.Signer, n}
		if err := o.loadNonce(key); err != nil {
			return 0, err
		}

		switch h, held := o.held[key]; {
		case !held && o.awaitsSuccessor(key):
			if o.upkeep == nil && weak == 0 { // This caller may never finish the move.
				weak = n
			}
		case !held && settled.has(n):
			weak = cmp.Or(weak, n) // A restored network has it free again.
		case !held:
			return n, nil
		case h.yields(w) && weak == 0:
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
