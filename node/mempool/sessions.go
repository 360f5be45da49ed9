package mempool

import (
	"bytes"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A submissionGate is a Gate that admits less from wallets than from peers.
type submissionGate interface {
	// AdmitSubmitted makes the checks that only a wallet's submission needs. They come before the signature.
	AdmitSubmitted(i *intent.Intent, now int64) error
}

// CheckSubmitted returns the gate's refusal of an intent that a wallet submits, although a peer could gossip it.
// now is in unix milliseconds.
func (p *Pool) CheckSubmitted(s *intent.Signed, now int64) error {
	if g, ok := p.gate.Load().Gate.(submissionGate); ok {
		return g.AdmitSubmitted(&s.Intent, now/1000)
	}

	return nil
}

// PendingSessions returns the pooled intents that open a session for a wallet's key, in the order of their arrival.
// Callers must not change them.
func (p *Pool) PendingSessions(wallet, key intent.Key) (list []*intent.Intent) {
	p.mu.RLock()
	defer p.mu.RUnlock()

	w := p.wallets[wallet]
	if w == nil || w.openings == 0 {
		return nil
	}

	for e := w.first; e != nil; e = e.next {
		if i := &e.Signed.Intent; i.Kind == intent.Session && *i.To == key {
			list = append(list, i)
		}
	}

	return list
}

// heldRevocations returns how many of a wallet's revocations a height holds, up to MaxRevocationsPerWallet. They get
// places of their own, because a session that opens in the place of a revoked one must be revocable too.
func (w *wallet) heldRevocations() (n int) {
	for e := w.first; e != nil && n < MaxRevocationsPerWallet; e = e.next {
		if e.ReservedBy != 0 && e.Signed.Kind == intent.Revoke {
			n++
		}
	}

	return n
}

// Waiting implements ledger.Pooled.
func (p *Pool) Waiting(wallet intent.Key) (list []ledger.BatchIntent) {
	p.mu.RLock()
	defer p.mu.RUnlock()

	afterSession := false

	for e := p.wallets.of(wallet).first; e != nil; e = e.next {
		afterSession = afterSession || e.Signed.Kind == intent.Session
		if afterSession || e.ReservedBy == 0 || e.Signed.Kind != intent.Pay {
			list = append(list, ledger.BatchIntent{ID: e.ID, Signed: e.Signed})
		}
	}

	return list
}

// outlivesSession reports whether a key has signed the entry under a session that has ended. It is not passed on,
// because a peer that first gets it after the key's renewal cannot tell that it is superseded.
func (e *Entry) outlivesSession() bool {
	return e.Signed.Signer != nil && (e.Code == intent.SessionExpired || e.Code == intent.UnknownSession)
}

// Offered lists up to limit bundles for peers to fetch, except those whose pooled intents all outlive their sessions.
func (p *Pool) Offered(limit int) (list []ledger.CID) {
	p.mu.RLock()
	defer p.mu.RUnlock()

	withheld := map[ledger.CID]int{}

	for e := range p.outlived {
		for _, r := range e.Bundles {
			if e.outlivesSession() {
				withheld[r.Bundle]++
			}
		}
	}

	for bundle, pooled := range p.bundles {
		if len(list) == limit {
			break
		}

		if pooled > withheld[bundle] {
			list = append(list, bundle)
		}
	}

	return list
}

// yieldsTo reports whether an intent may take the nonce and the place of an entry. Nodes that have refused the copy of
// a session offer its nonce again, so it must not keep the wallet's next intent out of this pool.
func (e *Entry) yieldsTo(s *intent.Signed) bool {
	if e.Signed.Kind == intent.Session {
		later := s.Kind != intent.Session || s.Created > e.Signed.Created
		return later && (e.Code == intent.SessionExists || e.Code == intent.SessionExpired)
	}

	return e.isRenewedBy(s)
}

// isRenewedBy reports whether an intent is a later signature of the entry's move, whose session had no room for it.
// Both have one nonce, so at most one of them settles.
func (e *Entry) isRenewedBy(s *intent.Signed) bool {
	stalled := e.Code.IsOverLimit() || e.Code == intent.SessionExpired || e.Code == intent.UnknownSession
	if !stalled || s.Signer == nil || s.Created <= e.Signed.Created {
		return false
	}

	same := *e.Signed
	same.Created = s.Created
	same.Expires = s.Expires
	same.Sig = s.Sig

	return bytes.Equal(same.Encode(), s.Encode())
}
