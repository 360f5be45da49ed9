package svm

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
)

// An entry under a standing request of more than it will ever hold can be paid, and no quorum can debit
// it, also not after a withdrawal that renews the request in the same transaction.
func TestAStandingRequestKeepsWhatAShopIsPaid(t *testing.T) {
	w := founded(t, 4, "ann", "shop")
	shop, till := w.person("shop").PublicKey(), w.newTokens("shop", w.mint, 0)
	standing := w.Request(shop, w.mint, 2, vault.ReceiveOnly)
	w.deposit("ann", 1, 100)
	w.ok(standing)

	for round := range uint64(2) {
		w.settle(transferOf(w, 1, 2, 30)...)
		w.jump(rest)
		theft := w.next(transferOf(w, 2, 1, 1)...)
		theft.Cut = w.vaultNow().Floor // the oldest that the vault takes
		w.fails(vault.Requested, w.certify(theft, w.quorum()...), w.apply(theft, 0))

		w.ok(w.Withdraw(shop, till, w.mint, 2), standing)
		equal(t, w.tokens(till), 30*(round+1))
	}
}
