package ledger

import (
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// takeTurns returns the standing candidates in the order in which they get room in a full batch (docs/spec/batch.md): one per
// wallet, in the pool's order, then the second of each, and so on. Candidates that their own wallet covers go before those that need
// incoming money or items. The latter cost nothing to make, and fail if the intents that fund them find no room.
func (s *selector) takeTurns(standing []int32, borrowed map[int32]bool) []int32 {
	type place struct {
		borrowed bool
		turn     int
		n        int32
	}

	turns := [2][]int{make([]int, len(s.keys)), make([]int, len(s.keys))}
	places := make([]place, len(standing))
	for k, n := range standing {
		p := place{borrowed: borrowed[n], n: n}
		if s.intents[n].Kind != intent.Ask { // it goes with its buy
			of := turns[0]
			if p.borrowed {
				of = turns[1]
			}
			p.turn = of[s.lookups[n].from]
			of[s.lookups[n].from]++
		}
		places[k] = p
	}

	slices.SortStableFunc(places, func(a, b place) int {
		if a.borrowed != b.borrowed {
			if a.borrowed {
				return 1
			}
			return -1
		}
		return cmp.Compare(a.turn, b.turn)
	})
	out := make([]int32, len(places))
	for k, p := range places {
		out[k] = p.n
	}
	return out
}

// A debit is the amount and fee that a move takes from an account.
type debit struct {
	account     int32
	nonce       uint64
	n           int32
	amount, fee uint64
}

// borrowed returns the moves that stand only because others do: they deliver an item that the seller does not hold yet, or
// an account's balance is not enough for them and for what comes before them in its queue. Netting mends an account from the
// end of its queue, so the others stand in every part of the batch that holds them.
func (s *selector) borrowed(standing []int32) map[int32]bool {
	out := make(map[int32]bool)
	sales := make(map[string]int)
	var debits []debit
	for _, n := range standing {
		i, f := s.intents[n], &s.lookups[n]
		if i.Kind != intent.Pay && i.Kind != intent.Buy {
			continue
		}
		debits = append(debits, debit{account: f.payer, nonce: i.Nonce, n: n, amount: i.Amount, fee: i.Fee})
		if f.ask < 0 {
			continue
		}

		ask, goods := s.intents[f.ask], s.lookups[f.ask].goods
		if goods >= 0 {
			debits = append(debits, debit{account: goods, nonce: ask.Nonce, n: n, amount: ask.Quantity})
			continue
		}
		sales[ask.Item]++
		if s.items[ask.Item].owner != ask.From {
			out[n] = true
		}
	}

	for _, n := range standing {
		if a := s.lookups[n].ask; a >= 0 && sales[s.intents[a].Item] > 1 {
			out[n] = true // it is sold on within the batch
		}
	}
	s.overdrawn(debits, out)
	return out
}

// overdrawn marks the moves from which on an account's opening balance is not enough, in the order of its queue.
func (s *selector) overdrawn(debits []debit, out map[int32]bool) {
	slices.SortFunc(debits, func(a, b debit) int {
		return cmp.Or(cmp.Compare(a.account, b.account), cmp.Compare(a.nonce, b.nonce), cmp.Compare(a.n, b.n))
	})
	left, over := uint64(0), false
	for k, d := range debits {
		if k == 0 || d.account != debits[k-1].account {
			left, over = s.accounts[d.account].Spendable(), false
		}
		if over = over || d.amount > left || d.fee > left-d.amount; over {
			out[d.n] = true
			continue
		}
		left -= d.amount + d.fee
	}
}
