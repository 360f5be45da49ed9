package paymenthistory

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/sheets/journal"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/wire"
)

// An account decides whether heights that a node lacks may hide a payout from elsewhere. Every intent of
// the wallet's key uses one nonce, so nothing is hidden if the home can explain each nonce in use.
type account struct {
	*Facts
	debts   []paid.Debt
	memory  *memory
	journal map[intent.ID]journal.Entry

	// nonces and state are the node's, and were read in this order before the history.
	nonces *client.Nonce
	state  *client.Wallet
	// signed has the nonces of the intents that this home has signed.
	signed map[uint64]bool
}

// Account reads all that the wallet has paid, and finds out whether payments of some debts may be hidden. It
// stores them, and how far the home has seen them. With several nodes, the latter is left to [Facts.StoreShared].
// The caller holds the outbox. timeout bounds the wait for a node that lags.
func (s Sources) Account(ctx context.Context, debts []paid.Debt, timeout time.Duration) (*Facts, error) {
	first := s.Node.Address()
	a, behind, err := s.readAccount(ctx, debts, timeout)

	// The client has left a node that is behind, whose state and nonces do not belong to this history.
	if err == nil && s.Node.Address() != first && (behind != "" || a.Incomplete != "") {
		a, behind, err = s.readAccount(ctx, debts, timeout)
	}

	if err != nil {
		return nil, err
	}

	f := a.Facts

	if err := f.vouchFor(ctx, a.memory, a.memory.exchange(f)); err != nil {
		return nil, err
	}

	stored := *a.memory
	f.progress = &a.memory.progress

	a.collectNonces()

	if behind == "" {
		a.memory.Outcomes = f.newEvidence(a.memory, a.nonces).outcomes()
	}

	switch isBlind, err := a.isBlind(ctx); {
	case err != nil:
		return nil, err
	case behind != "":
		f.Blind = true
		f.Incomplete = behind
	case isBlind:
		f.Blind = true
		f.doubted = a
	default:
		a.advance()
	}

	if !s.Node.HasOthers() {
		stored.progress = *f.progress
		f.witness = f
	}

	return f, stored.write(s.Dir)
}

// readAccount reads an account. behind is the reason why the node's nonces rule nothing out, or empty.
func (s Sources) readAccount(
	ctx context.Context, debts []paid.Debt, timeout time.Duration,
) (_ *account, behind string, _ error) {
	f, err := s.open()
	if err != nil {
		return nil, "", err
	}

	if behind, err = f.awaitSynced(ctx, timeout); err != nil {
		return nil, "", err
	}

	a := &account{Facts: f, debts: debts, signed: map[uint64]bool{}}
	err = a.read(ctx)

	if behind == "" && f.IsBehind {
		behind = wire.BehindNotice
	}

	return a, behind, err
}

// read reads the nonces that are to be explained, what the home has stored, and the history.
func (a *account) read(ctx context.Context) (err error) {
	a.nonces, err = a.Node.Nonce(ctx, a.Wallet, a.Wallet)
	if err != nil {
		return err
	}

	a.state, err = a.Node.Wallet(ctx, a.Wallet)
	if err != nil {
		return err
	}

	a.journal, err = journal.Read(a.Dir)
	if err != nil {
		return err
	}

	a.memory, err = readMemory(a.Dir)
	if err != nil {
		return err
	}

	if _, err := a.Update(ctx); err != nil {
		return err
	}

	return a.readOwn()
}

// collectNonces finds the nonces that this home has used. An unseen payment may have lost its nonce to a payout
// elsewhere. Older releases did not note their cancels, so all that they have signed counts.
func (a *account) collectNonces() {
	for _, e := range a.journal {
		a.signed[e.Nonce] = true
	}

	for id, s := range a.intents {
		hasUsedNonce := !a.isUnseen(id) || a.memory.outcome(id) == cancelled || slices.Contains(a.state.Pending, id)
		if s.Signer == nil && (hasUsedNonce || !a.memory.hasOutcomes()) {
			a.signed[s.Nonce] = true
		}
	}
}

// readOwn adds the outbox's payments to the history.
func (a *account) readOwn() error {
	var lastPaid uint64

	err := a.outbox.Each(func(s *intent.Signed, settled bool) {
		e := a.Add(s, settled, "")
		if s.Signer != nil {
			return
		}

		if _, inJournal := a.journal[e.ID]; settled && !inJournal {
			lastPaid = max(lastPaid, s.Nonce)
		}
	})

	// A home without a memory made its payouts with a release that kept no journal. It counts as
	// accounted for up to the last of them, unless the node shows what may be a payout from elsewhere.
	if a.memory.absent && !a.listsForeignMemo() {
		a.memory.Floor = lastPaid
	}

	return err
}

func (a *account) listsForeignMemo() bool {
	for id, e := range a.listed {
		if e.Memo != "" && a.isForeign(id) {
			return true
		}
	}

	return false
}

// isForeign reports whether an intent was submitted from elsewhere.
func (a *account) isForeign(id intent.ID) bool {
	_, inJournal := a.journal[id]
	return !inJournal && a.own[id] == nil
}

// isBlind reports whether an incomplete history may lack a payment of a row.
func (a *account) isBlind(ctx context.Context) (bool, error) {
	switch {
	case a.Incomplete == "":
		return false, nil
	case a.mayHavePaidSingly():
		return true, nil
	case a.lastMissing <= a.memory.Height:
		return false, nil
	}

	foreign := map[intent.ID]bool{}
	note := func(id intent.ID, state client.State, height uint64) {
		if a.isForeign(id) && (state != client.Settled || height > a.memory.Height) {
			foreign[id] = true
		}
	}

	for id, e := range a.listed {
		if !e.IsBySession && !a.mayBeInventedByAnother(e) {
			note(id, e.State, e.Height)
		}
	}

	unexplained := a.unexplained(a.nonces)
	if unexplained == 0 {
		return false, nil
	}

	if unexplained > uint64(len(foreign)) {
		if err := a.readOtherKinds(ctx, note); err != nil {
			return false, err
		}
	}

	// An intent that has arrived since the nonces were read must not explain the nonce of a hidden one.
	latest, err := a.Node.Nonce(ctx, a.Wallet, a.Wallet)
	if err != nil {
		return false, err
	}

	return max(unexplained, a.unexplained(latest)) > uint64(len(foreign)), nil
}

// mayBeInventedByAnother reports whether a payment rests on the word of an earlier reading, possibly at another node.
// The memory takes one without a memo unchecked.
func (a *account) mayBeInventedByAnother(p *paid.Payment) bool {
	isBelieved, isFromMemory := a.remembered[p.ID]

	return a.Node.HasOthers() && isFromMemory && (!isBelieved || p.Memo == "")
}

// mayHavePaidSingly reports whether this home has submitted a payment that no history shows, with the
// payee and, as its memo, the reference of an unsigned row.
func (a *account) mayHavePaidSingly() bool {
	unseen := map[entry]bool{}

	for id, e := range a.journal {
		if e.To != nil && a.listed[id] == nil {
			for _, payee := range append(e.Shares, *e.To) {
				unseen[entry{payee: payee, text: e.Memo}] = true
			}
		}
	}

	return slices.ContainsFunc(a.debts, func(r paid.Debt) bool {
		if !unseen[entry{payee: r.To, text: r.Reference}] {
			return false
		}

		signed, _, _ := a.outbox.Lookup(r.Reference) // readOwn has reported a file that cannot be read

		return signed == nil
	})
}

// unexplained counts the nonces in use that are neither accounted for nor this home's.
func (a *account) unexplained(w *client.Nonce) uint64 {
	explained := maps.Clone(a.signed)

	// A row that has expired unseen may have lost its nonce to the same row elsewhere.
	for _, r := range a.debts {
		s, settled, _ := a.outbox.Lookup(r.Reference) // readOwn has reported a file that cannot be read
		if s != nil && !settled && s.Expires <= a.Now().Unix() && a.listed[a.Add(s, false, r.Reference).ID] == nil {
			delete(explained, s.Nonce)
		}
	}

	for _, n := range a.memory.Above {
		explained[n] = true
	}

	count := w.Floor - min(w.Floor, a.memory.Floor)

	for n := range explained {
		if n > a.memory.Floor && n <= w.Floor {
			count--
		}
	}

	for _, n := range usedAboveFloor(w) {
		if n > a.memory.Floor && !explained[n] {
			count++
		}
	}

	return count
}

// usedAboveFloor returns the nonces in the key's window that are settled or pending.
func usedAboveFloor(w *client.Nonce) (used []uint64) {
	for k := range uint64(ledger.NonceWindow) {
		if n := w.Floor + 1 + k; isInUse(w, n) {
			used = append(used, n)
		}
	}

	return used
}

// readOtherKinds calls note with the intents of the wallet's key beyond the memory that are not payments.
// It leaves out cancels, which can have the nonce of one of this home's intents.
func (a *account) readOtherKinds(ctx context.Context, note func(intent.ID, client.State, uint64)) error {
	for _, filter := range []url.Values{
		{"direction": {client.Neither}},
		{"direction": {client.Outward}, "kind": {string(intent.Buy)}},
	} {
		at := position{maxRows: maxHistoryRows}

		for !at.isAtBound() {
			page, err := a.Node.History(ctx, a.Wallet, filter, historyPage, at.after)
			if err != nil {
				return err
			}

			for _, x := range slices.Concat(page.Unsettled, page.History) {
				if x.ID != nil && x.Signer == nil && x.Kind != string(intent.Cancel) && x.Leg != wire.GoodsLeg {
					note(*x.ID, x.State, x.Height)
				}
			}

			if at.advance(page); at.after == "" {
				break
			}
		}
	}

	return nil
}

// advance accounts for all that the wallet had signed when the account was opened.
func (a *account) advance() {
	m := a.memory
	m.Height = max(m.Height, a.state.Height)
	m.Floor = max(m.Floor, a.nonces.Floor)
	m.Above = slices.Clone(m.Above) // The stored progress can share it.

	// A pending intent may expire and free its nonce, or settle without this home seeing it.
	if !slices.ContainsFunc(a.state.Pending, a.isForeign) {
		isOwn := func(n uint64) bool { return a.signed[n] }
		m.Above = append(m.Above, slices.DeleteFunc(usedAboveFloor(a.nonces), isOwn)...)
	}

	slices.Sort(m.Above)
	m.Above = slices.DeleteFunc(slices.Compact(m.Above), func(n uint64) bool { return n <= m.Floor })
}

// MayRepeatHidden reports whether sending a payment of the outbox again may repeat one that the history lacks. That is
// so while its nonce is free, because another home may have paid the row under a different one.
func (f *Facts) MayRepeatHidden(id intent.ID) bool {
	s := f.intents[id]

	return f.doubted != nil && s != nil && !isInUse(f.doubted.nonces, s.Nonce)
}
