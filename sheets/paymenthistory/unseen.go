package paymenthistory

import (
	"context"
	"maps"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// expiryMargin is how many seconds after its expiry an intent may still settle, because leaders' clocks differ.
const expiryMargin = 60

// An outcome is what a home has found out about an unseen payment: one that its outbox has signed, but that is
// neither marked as settled there nor listed by the node. A killed command leaves such payments behind.
type outcome string

const (
	// unpaid means that the payment has not settled, and never will.
	unpaid outcome = "unpaid"
	// cancelled means the same, and that this home's cancel has used the nonce.
	cancelled outcome = "cancelled"
	// uncertain means that the payment may have settled in a height which the home has never seen.
	uncertain outcome = "uncertain"
)

func (o outcome) isFinal() bool { return o == unpaid || o == cancelled }

func (f *Facts) isUnseen(id intent.ID) bool {
	return f.listed[id] == nil && f.own[id].State != client.Settled
}

// unseenMemos returns the memos of the unseen payments with their payees. A row's memo is usually its reference.
func (f *Facts) unseenMemos() map[entry]bool {
	memos := maps.Clone(f.cachedUnseen)

	for id, p := range f.own {
		if f.isUnseen(id) && p.Memo != "" {
			memos[entry{payee: p.To, text: p.Memo}] = true

			for _, s := range p.KnownShares() {
				memos[entry{payee: s.To, text: p.Memo}] = true
			}
		}
	}

	return memos
}

// isInUse reports whether a settled or pending intent has a nonce.
func isInUse(w *client.Nonce, nonce uint64) bool {
	if w.Next == 0 { // The window is full.
		return nonce <= w.Floor+ledger.NonceWindow
	}

	return nonce < w.Next || (nonce-w.Next < uint64(len(w.Taken)) && w.Taken[nonce-w.Next] == '1')
}

// evidence has what can show that an unseen payment has not settled.
type evidence struct {
	*Facts

	memory *memory
	nonces *client.Nonce
	// spent has the nonces of the wallet's key under which a payment of the outbox has settled.
	spent map[uint64]bool
}

func (f *Facts) newEvidence(m *memory, nonces *client.Nonce) *evidence {
	e := &evidence{Facts: f, memory: m, nonces: nonces, spent: map[uint64]bool{}}

	for id, s := range f.intents {
		if s.Signer == nil && f.Payment(id).State == client.Settled {
			e.spent[s.Nonce] = true
		}
	}

	return e
}

func (f *Facts) readEvidence(ctx context.Context) (*evidence, error) {
	m, err := readMemory(f.Dir)
	if err != nil {
		return nil, err
	}

	nonces, err := f.Node.Nonce(ctx, f.Wallet, f.Wallet)
	if err != nil {
		return nil, err
	}

	if f.mayLackOwn { // A payment to any payee can have used a nonce.
		err = f.outbox.Each(f.addLeftOut)
	}

	return f.newEvidence(m, nonces), err
}

// hasFreeNonce reports whether no attempt of a payment can have settled. The network forgets a session key's nonces.
func (e *evidence) hasFreeNonce(s *intent.Signed) bool {
	return s.Signer == nil && !isInUse(e.nonces, s.Nonce)
}

// mayBeHidden reports whether an unseen payment may have settled in a height that the node lacks.
func (e *evidence) mayBeHidden(id intent.ID) bool {
	s := e.intents[id]
	known := e.memory.outcome(id)
	hasLostNonce := s.Signer == nil && e.spent[s.Nonce]

	if e.Incomplete == "" || known.isFinal() || hasLostNonce || e.hasFreeNonce(s) {
		return false
	}

	hasSeenGaps := e.memory.hasOutcomes() && 0 < e.lastMissing && e.lastMissing <= e.memory.Height

	return known == uncertain || !hasSeenGaps
}

// mayHaveSettled reports whether an unseen payment may have paid what no listed payment accounts for.
func (e *evidence) mayHaveSettled(p *paid.Payment) bool {
	s := e.intents[p.ID]

	for _, other := range e.listed {
		if other.Transfer != p.Transfer || other.Memo != p.Memo {
			continue
		}

		// The other one may be an earlier attempt. It counts in this one's place only if its memo names the debt.
		return p.Memo != p.Reference && !e.hasFreeNonce(s)
	}

	return e.mayBeHidden(p.ID)
}

// outcomes returns what is known by now of the unseen payments, so that it outlasts the node's history.
func (e *evidence) outcomes() map[string]outcome {
	outcomes := map[string]outcome{}

	for id, s := range e.intents {
		switch known := e.memory.outcome(id); {
		case !e.isUnseen(id):
		case known.isFinal():
			outcomes[id.String()] = known
		case e.mayBeHidden(id):
			outcomes[id.String()] = uncertain
		case s.Expires+expiryMargin < e.Now().Unix():
			outcomes[id.String()] = unpaid
		}
	}

	return outcomes
}

// StoreCancelled notes that this home has cancelled some payments. The caller holds the outbox.
func (f *Facts) StoreCancelled(ids []intent.ID) error {
	if len(ids) == 0 {
		return nil
	}

	m, err := readMemory(f.Dir)
	if err != nil || !m.hasOutcomes() {
		return err
	}

	for _, id := range ids {
		m.Outcomes[id.String()] = cancelled
	}

	return m.write(f.Dir)
}

// unresolved returns those of some unseen payments that may have settled, and those that may still settle and
// have one of some references.
func (f *Facts) unresolved(
	ctx context.Context, unseen []*paid.Payment, references map[string]bool,
) (list []*paid.Payment, _ error) {
	if len(unseen) == 0 {
		return nil, nil
	}

	e, err := f.readEvidence(ctx)
	if err != nil {
		return nil, err
	}

	isIrrelevant := func(p *paid.Payment) bool { return !references[p.Reference] && !e.mayBeHidden(p.ID) }

	for _, p := range slices.DeleteFunc(unseen, isIrrelevant) {
		if err := f.AskState(ctx, p); err != nil {
			return nil, err
		}

		if p.State == client.Settled || p.State == client.Dropped {
			continue
		}

		p.IsUncertain = p.State == "" && e.mayHaveSettled(p)
		maySettle := references[p.Reference] && f.Now().Unix() <= f.intents[p.ID].Expires

		if p.IsUncertain || maySettle || p.State != "" {
			list = append(list, p)
		}
	}

	return list, nil
}
