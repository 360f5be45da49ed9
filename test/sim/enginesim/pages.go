package enginesim

import (
	"math/rand/v2"

	"github.com/phantom-paradox/paradox/internal/geometry"
	"github.com/phantom-paradox/paradox/ledger"
)

// The wallets of a run are on one page of the vault's model, where no batch comes near the bound on pages. So in some
// seeds the ledger counts each entry as a page and ends a chunk there, and the oracle stands in for the vault's bound
// on chunks.

// FullOfPages is the situation of a decided height that changes as many pages as a batch may.
const FullOfPages = "height at the bound on pages"

// drawMaxPages returns a seed's Scenario.MaxPages. It has dice of its own, so it changes no other choice. A payment
// with a fee needs three pages.
func drawMaxPages(seed uint64) int {
	const stream = 7

	return pick(dice{rand.New(rand.NewPCG(seed, stream))}, 3, 3, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)
}

// geometry returns that of the scenario's vault, or nil for the program's.
func (s *Scenario) geometry() *geometry.Vault {
	if s.MaxPages == 0 {
		return nil
	}

	return &geometry.Vault{PageEntries: 1, ChunkPages: 1, Accounts: s.MaxPages}
}

// checkChunks checks that a vault of the scenario's geometry applies all chunks of a decided height: one per page, and
// one for a change of members.
func (c *oracle) checkChunks(h *ledger.Header, chunks int) {
	most := c.w.scenario.MaxPages
	if most == 0 {
		return
	}

	if h.Members != nil {
		most++
	}

	if chunks > most {
		c.w.fail("the vault refuses %s, which has %d chunks; it applies %d", describe(h.Instance), chunks, most)
	}

	if chunks == most {
		c.w.reach(FullOfPages)
	}
}
