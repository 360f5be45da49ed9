package traffic

import (
	"math"
	"testing"
)

// Traders of a testnet have a billion base units of each mint, whatever its decimals.
func TestAmountsAreLikePrices(t *testing.T) {
	g := generator(t, 1, 10, 20)
	for account := range g.position {
		g.position[account] = 1_000_000_000
	}

	for _, s := range stream(g, 2000) {
		i := s.Intent
		if s.Deposit != nil || s.Outcome == Refuse || i.Amount == 0 || s.Scenario == "money comes" {
			continue
		}

		most := uint64(maxPrice)
		if s.Scenario == Loop {
			most = maxLargeLoop
		}

		m, _ := g.cfg.Network.MintOf(*i.Mint)
		token := uint64(math.Pow10(int(m.Decimals)))

		if i.Amount > most*token || i.Amount%max(token/100, 1) != 0 || i.Quantity > maxPrice {
			t.Fatalf("%s: got %d base units of %s for %d goods, want whole cents of at most %d tokens",
				s.Scenario, i.Amount, m.Symbol, i.Quantity, most)
		}
	}
}
