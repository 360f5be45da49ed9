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

// Parted returns the time of the union's height if a wallet sells an item in it, and otherwise 0.
func (u *Union) Parted(wallet intent.Key, item string) int64 {
	c := u.effects.cutoffs[Subject{Wallet: wallet, Item: item}]

	return max(c.Parted, c.Ended.Created)
}
