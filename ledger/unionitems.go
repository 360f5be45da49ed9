package ledger

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// Buyer returns the owner of an item after the union, if the union sells it.
func (u *Union) Buyer(item string) (intent.Key, bool) {
	owner, sold := u.effects.owners[item]

	return owner, sold
}

// Bought returns the items whose [Union.Buyer] is a wallet, sorted.
func (u *Union) Bought(wallet intent.Key) []string {
	return slices.Sorted(slices.Values(u.effects.bought[wallet]))
}
