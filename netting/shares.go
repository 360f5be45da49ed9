package netting

import (
	"cmp"
	"slices"
	"strings"
)

// A Share is a part of a move's amount that goes to another wallet than the move's To.
type Share struct {
	To     string
	Amount uint64
}

// A NumberedShare is a part of a move's amount that goes to another account than the move's Credit.
type NumberedShare struct {
	Account uint32
	Amount  uint64
}

func compareShares(a, b Share) int {
	return cmp.Or(strings.Compare(a.To, b.To), cmp.Compare(a.Amount, b.Amount))
}

func compareNumberedShares(a, b NumberedShare) int {
	return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Amount, b.Amount))
}

// proceeds returns what a move's To receives. ok is false if shares leave it nothing, which makes the move INVALID.
func (m *Move) proceeds() (left uint64, ok bool) {
	left = m.Amount
	for _, s := range m.Shares {
		left -= min(left, s.Amount)
	}

	return left, left > 0 || len(m.Shares) == 0
}

// sharesOf returns the shares of a move.
func (n *Numbered) sharesOf(m *NumberedMove) []NumberedShare {
	if m.Shares == 0 {
		return nil
	}

	return n.Shares[m.Shares-1]
}

// sharesOf returns the shares of a loaded move.
func (e *Engine) sharesOf(m *flatMove) []NumberedShare {
	if m.shares == 0 {
		return nil
	}

	return e.shares[m.shares-1]
}

// loadShares gives a placed move of a Case its shares.
func (e *Engine) loadShares(i int, shares []Share) {
	if e.static[i] != Accepted {
		return
	}

	list := make([]NumberedShare, len(shares))
	for k, s := range shares {
		list[k] = NumberedShare{Account: e.accountNumber(e.walletNumber(s.To), e.moves[i].asset), Amount: s.Amount}
	}

	e.shares = append(e.shares, list)
	e.moves[i].shares = uint32(len(e.shares))
}

// leavesNothing reports whether shares take all of an amount.
func leavesNothing(amount uint64, shares []NumberedShare) bool {
	for _, s := range shares {
		amount -= min(amount, s.Amount)
	}

	return amount == 0
}

// sortedShares returns a move's shares in an order that does not depend on that of the case.
func sortedShares(shares []Share) []Share {
	if len(shares) == 0 {
		return nil
	}

	return slices.SortedFunc(slices.Values(shares), compareShares)
}
