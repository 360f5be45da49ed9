package consensus

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// gate lets the pool ask an opening.
type gate struct{ *ledger.Opening }

// Funded reports whether the wallet has a balance in any mint.
func (g gate) Funded(w intent.Key) bool {
	entries, err := g.Accounts(w)
	if err != nil {
		return false
	}

	for _, n := range entries {
		if n.Balance > 0 {
			return true
		}
	}
	return false
}

// Spendable returns the amount that a wallet's moves in a mint may take.
func (g gate) Spendable(wallet, mint intent.Key) uint64 {
	e, ok, err := g.Account(wallet, mint)
	if !ok || err != nil {
		return 0
	}
	return e.Spendable()
}

// A windowGate is a gate that also counts confirmed payments as funds, and sessions that have not settled.
type windowGate struct {
	gate
	status *LatestStatus
	pool   *mempool.Pool
}

// Funded reports whether the wallet has a balance in any mint, or will have one after the union.
func (g windowGate) Funded(w intent.Key) bool {
	union := g.status.Status().Union
	paid := func(m intent.Mint) bool { return union.Change(w, m.Mint).Sign() > 0 }
	return g.gate.Funded(w) || union != nil && slices.ContainsFunc(g.File().Mints, paid)
}

var _ mempool.Gate = windowGate{}
