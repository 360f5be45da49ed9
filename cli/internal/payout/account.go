package payout

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"

	"github.com/phantom-paradox/paradox/cli/internal/journal"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// An account decides whether heights that a node lacks may hide a payout from elsewhere. Every intent of
// the wallet's key uses one nonce, so nothing is hidden if the home can explain each nonce in use.
type account struct {
	*Payout
	history *history
	memory  *memory
	journal map[intent.ID]journal.Entry

	// nonces and state are the node's, and were read in this order before the history.
	nonces *client.Nonce
	state  *client.Wallet
	// own has the nonces of the intents that this home has signed.
	own map[uint64]bool
}

// openAccount reads the nonces that are to be explained, and what the home has stored.
func (p *Payout) openAccount(ctx context.Context, h *history) (a *account, err error) {
	a = &account{Payout: p, history: h, own: map[uint64]bool{}}
	if a.nonces, err = p.Node.Nonce(ctx, h.wallet, h.wallet); err != nil {
		return nil, err
	}

	if a.state, err = p.Node.Wallet(ctx, h.wallet); err != nil {
		return nil, err
	}

	if a.journal, err = journal.Read(p.Dir); err != nil {
		return nil, err
	}

	a.memory, err = readMemory(p.Dir)

	return a, err
}

// readOwn adds the outbox's payments to the history, and collects the nonces that this home has used.
func (a *account) readOwn() error {
	for _, e := range a.journal {
		a.own[e.Nonce] = true
	}

	var lastPaid uint64

	err := a.Outbox.Each(func(s *intent.Signed, settled bool) {
		e := paymentOf(a.Network, s)
		a.history.own[e.id] = e

		if settled {
			e.state = client.Settled
		}

		if s.Signer != nil {
			return
		}

		a.own[s.Nonce] = true
		if _, inJournal := a.journal[e.id]; settled && !inJournal {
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
	for id, e := range a.history.listed {
		if e.memo != "" && a.isForeign(id) {
			return true
		}
	}

	return false
}

// isForeign reports whether an intent was submitted from elsewhere.
func (a *account) isForeign(id intent.ID) bool {
	_, inJournal := a.journal[id]
	return !inJournal && a.history.own[id] == nil
}

// isBlind reports whether an incomplete history may lack a payment of a row.
func (a *account) isBlind(ctx context.Context) (bool, error) {
	switch {
	case a.history.incomplete == "":
		return false, nil
	case a.mayHavePaidSingly():
		return true, nil
	case a.history.lastMissing <= a.memory.Height:
		return false, nil
	}

	foreign := map[intent.ID]bool{}
	note := func(id intent.ID, state client.State, height uint64) {
		if a.isForeign(id) && (state != client.Settled || height > a.memory.Height) {
			foreign[id] = true
		}
	}

	for id, e := range a.history.listed {
		note(id, e.state, e.height)
	}

	unexplained := a.unexplained()
	if unexplained <= uint64(len(foreign)) {
		return false, nil
	}

	err := a.readOtherKinds(ctx, note)

	return unexplained > uint64(len(foreign)), err
}

// mayHavePaidSingly reports whether this home has submitted a payment that no history shows, with the
// payee and, as its memo, the reference of an unsigned row.
func (a *account) mayHavePaidSingly() bool {
	unseen := map[spelling]bool{}

	for id, e := range a.journal {
		if e.To != nil && a.history.listed[id] == nil {
			unseen[spelling{*e.To, e.Memo}] = true
		}
	}

	return slices.ContainsFunc(a.Sheet.Rows, func(r *Row) bool {
		if !unseen[spelling{r.To, r.Reference}] {
			return false
		}

		signed, _, _ := a.Outbox.Lookup(r.Reference, nil) // readOwn has reported a file that cannot be read

		return signed == nil
	})
}

// unexplained counts the nonces in use that are neither accounted for nor this home's.
func (a *account) unexplained() uint64 {
	explained := maps.Clone(a.own)

	// A row that has expired unseen may have lost its nonce to the same row elsewhere.
	for _, r := range a.Sheet.Rows {
		s, settled, _ := a.Outbox.Lookup(r.Reference, nil) // readOwn has reported a file that cannot be read
		if s != nil && !settled && s.Expires <= a.Now().Unix() && a.history.listed[paymentOf(a.Network, s).id] == nil {
			delete(explained, s.Nonce)
		}
	}

	for _, n := range a.memory.Above {
		explained[n] = true
	}

	count := a.nonces.Floor - min(a.nonces.Floor, a.memory.Floor)

	for n := range explained {
		if n > a.memory.Floor && n <= a.nonces.Floor {
			count--
		}
	}

	for _, n := range a.usedAboveFloor() {
		if n > a.memory.Floor && !explained[n] {
			count++
		}
	}

	return count
}

// usedAboveFloor returns the nonces in the key's window that are settled or pending.
func (a *account) usedAboveFloor() (used []uint64) {
	w := a.nonces
	next := cmp.Or(w.Next, w.Floor+ledger.NonceWindow+1)

	for k := range uint64(ledger.NonceWindow) {
		n := w.Floor + 1 + k
		if n < next || (n-next < uint64(len(w.Taken)) && w.Taken[n-next] == '1') {
			used = append(used, n)
		}
	}

	return used
}

// readOtherKinds calls note with the wallet's intents beyond the memory that are not payments. It leaves
// out cancels, which can have the nonce of one of this home's intents.
func (a *account) readOtherKinds(ctx context.Context, note func(intent.ID, client.State, uint64)) error {
	for _, filter := range []url.Values{
		{"direction": {client.Neither}},
		{"direction": {client.Outward}, "kind": {string(intent.Buy)}},
	} {
		after := ""

		for range maxHistoryPages {
			page, err := a.Node.History(ctx, a.history.wallet, filter, historyPage, after)
			if err != nil {
				return err
			}

			for _, x := range slices.Concat(page.Unsettled, page.History) {
				if x.ID != nil && x.Kind != string(intent.Cancel) && x.Leg != string(wire.GoodsLeg) {
					note(*x.ID, x.State, x.Height)
				}
			}

			if after = page.Next; after == "" {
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

	// A pending intent may expire and free its nonce, or settle without this home seeing it.
	if !slices.ContainsFunc(a.state.Pending, a.isForeign) {
		m.Above = append(m.Above, slices.DeleteFunc(a.usedAboveFloor(), func(n uint64) bool { return a.own[n] })...)
	}

	slices.Sort(m.Above)
	m.Above = slices.DeleteFunc(slices.Compact(m.Above), func(n uint64) bool { return n <= m.Floor })
}

// acceptIncomplete stores that the user has ruled out what the history lacks, so that no later run asks.
func (p *Payout) acceptIncomplete() error {
	if p.past.doubted == nil || !p.Allow.Incomplete {
		return nil
	}

	p.past.doubted.advance()

	return p.past.doubted.memory.write(p.Dir)
}
