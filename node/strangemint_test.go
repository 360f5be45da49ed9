package node

import (
	"math"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// Revision 1 of the vault lets a stranger deposit more than 2^64 - 1 of a mint of its own. All members
// follow that, also after a restart, and payments go on.
func TestAStrangersInflatedMintStopsNoMember(t *testing.T) {
	c, a, b := started(t, 4, 0)
	mint := intent.Key{0xbb}
	c.vault.Deposit(mint, c.vault.Open(mint, c.file.FeeOwner), math.MaxUint64)
	c.vault.Deposit(mint, c.vault.Open(mint, intent.Key{0xcc}), 1)
	c.seen()
	c.moves(0, a, b)

	c.halt(1)
	c.start(1)
	c.seen()
	c.moves(1, a, b)
	for i, n := range c.nodes {
		if why := n.status.Status().Halted; why != "" {
			t.Errorf("member %d has halted: %s; want it to vote", i, why)
		}
	}
}
