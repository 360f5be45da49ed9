// Package baseline nets payments the way a Go programmer would plainly write it: maps keyed by 32-byte keys, a queue of
// moves for each account, rounds over the accounts below zero, and a sort at the end. It is what the engine is measured
// against; it makes the same outcome from the same input, and it knows payments only.
package baseline

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/netting/internal/workload"
)

type accountKey struct{ wallet, mint workload.Key }

// An accountState holds an account's balance and debits.
type accountState struct {
	open, delta netting.Int128
	debits      []*netting.KeyMove
}

func (b *accountState) credit(amount uint64) { b.delta = b.delta.AddUint64(amount) }
func (b *accountState) debit(amount uint64)  { b.delta = b.delta.SubUint64(amount) }

type nonceOf struct {
	wallet workload.Key
	nonce  uint64
}

// An Outcome is sorted as netting's is.
type Outcome struct {
	Accepted   []workload.Key
	Rejected   []Rejection
	Deltas     []Delta
	Gross, Net []Volume
}

// A Rejection is a move that was not taken.
type Rejection struct {
	ID     workload.Key
	Reason netting.Reason
}

// A Delta is the net change of one account.
type Delta struct {
	Wallet, Mint workload.Key
	Amount       netting.Int128
}

// A Volume is an amount of one mint.
type Volume struct {
	Mint   workload.Key
	Amount netting.Int128
}

// ledger is one netting on its way.
type netter struct {
	fees     workload.Key
	accounts map[accountKey]*accountState
	removed  map[workload.Key]netting.Reason
	moves    []*netting.KeyMove // without duplicates
}

// Net nets a batch of payments: duplicates and nonces, then whole rounds over the accounts below zero, then the sorted
// outcome.
func Net(b *workload.Batch) *Outcome {
	n := &netter{
		fees:     b.FeeOwner,
		accounts: make(map[accountKey]*accountState, len(b.Balances)),
		removed:  map[workload.Key]netting.Reason{},
		moves:    make([]*netting.KeyMove, 0, len(b.Moves)),
	}
	for i := range b.Balances {
		w := &b.Balances[i]
		x := n.accountOf(w.Wallet, w.Asset)
		x.open = x.open.AddUint64(w.Amount)
	}
	n.load(b.Moves)
	n.solve()
	return n.outcome()
}

func (n *netter) accountOf(wallet, mint workload.Key) *accountState {
	a := accountKey{wallet, mint}
	x := n.accounts[a]
	if x == nil {
		x = &accountState{}
		n.accounts[a] = x
	}
	return x
}

func (n *netter) load(moves []netting.KeyMove) {
	seen := make(map[workload.Key]bool, len(moves))
	nonces := make(map[nonceOf]bool, len(moves))
	for i := range moves {
		m := &moves[i]
		if seen[m.ID] {
			continue
		}
		seen[m.ID] = true
		n.moves = append(n.moves, m)
		key := nonceOf{m.From, m.Nonce}
		if nonces[key] {
			n.removed[m.ID] = netting.Equivocation
			continue
		}

		nonces[key] = true
		from := n.accountOf(m.From, m.Asset)
		from.debits = append(from.debits, m)
		from.debit(m.Amount)
		n.accountOf(m.To, m.Asset).credit(m.Amount)
		if m.Fee > 0 {
			from.debit(m.Fee)
			n.accountOf(n.fees, m.Asset).credit(m.Fee)
		}
	}
}

func (n *netter) solve() {
	check := make([]*accountState, 0, len(n.accounts))
	for _, x := range n.accounts {
		slices.SortFunc(x.debits, func(a, b *netting.KeyMove) int { return cmp.Compare(a.Nonce, b.Nonce) })
		check = append(check, x)
	}

	for len(check) > 0 {
		again := map[*accountState]bool{}
		for _, m := range cut(check) {
			n.removed[m.ID] = netting.Insolvent
			to := n.accountOf(m.To, m.Asset)
			to.debit(m.Amount)
			again[to] = true
			if m.Fee > 0 {
				fees := n.accountOf(n.fees, m.Asset)
				fees.debit(m.Fee)
				again[fees] = true
			}
		}

		check = check[:0]
		for x := range again {
			check = append(check, x)
		}
	}
}

// cut takes from every account the last debits without which it would not end below zero.
func cut(accounts []*accountState) (out []*netting.KeyMove) {
	for _, x := range accounts {
		for x.open.Add(x.delta).Sign() < 0 {
			last := len(x.debits) - 1
			m := x.debits[last]
			x.debits = x.debits[:last]
			x.credit(m.Amount)
			x.credit(m.Fee)
			out = append(out, m)
		}
	}
	return out
}

func (n *netter) outcome() *Outcome {
	o := &Outcome{}
	gross, net := map[workload.Key]netting.Int128{}, map[workload.Key]netting.Int128{}
	for _, m := range n.moves {
		gross[m.Asset] = gross[m.Asset].AddUint64(m.Amount)
		if reason, ok := n.removed[m.ID]; ok {
			o.Rejected = append(o.Rejected, Rejection{m.ID, reason})
		} else {
			o.Accepted = append(o.Accepted, m.ID)
		}
	}

	for a, x := range n.accounts {
		if x.delta == (netting.Int128{}) {
			continue
		}
		o.Deltas = append(o.Deltas, Delta{a.wallet, a.mint, x.delta})
		if x.delta.Sign() > 0 {
			net[a.mint] = net[a.mint].Add(x.delta)
		}
	}
	byKey := func(a, b workload.Key) int { return bytes.Compare(a[:], b[:]) }
	slices.SortFunc(o.Accepted, byKey)
	slices.SortFunc(o.Rejected, func(a, b Rejection) int { return byKey(a.ID, b.ID) })
	slices.SortFunc(o.Deltas, func(a, b Delta) int { return cmp.Or(byKey(a.Wallet, b.Wallet), byKey(a.Mint, b.Mint)) })
	o.Gross, o.Net = volumes(gross), volumes(net)
	return o
}

func volumes(of map[workload.Key]netting.Int128) (list []Volume) {
	for mint, amount := range of {
		list = append(list, Volume{mint, amount})
	}
	slices.SortFunc(list, func(a, b Volume) int { return bytes.Compare(a.Mint[:], b.Mint[:]) })
	return list
}
