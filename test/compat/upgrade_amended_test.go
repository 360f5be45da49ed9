//go:build compat

package compat

import (
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

// TestUpgradeOfTheRulesLetsReleasedClientsWorkOrStop runs the clients of 0.12.0, which know no shares. None of them
// counts a split as a payment, and a stranger's split stops neither their lists nor their own payments.
func TestUpgradeOfTheRulesLetsReleasedClientsWorkOrStop(t *testing.T) {
	t.Parallel()

	a := startAmending(t, lastRelease(t))

	a.adopt(t, network.Amendment{Version: network.Version, FeeBps: new(uint64(30)), Notice: 86_400})
	a.pay(t, "TUSD", "usual")
	a.want(t, foundersFile, inAllLanguages("ok paid unpaid unpaid ok 1 pays"))

	other := a.address(t, checkout(t), python)
	a.paySplit(t, a.shop, other, "unknown")
	a.paySplit(t, other, a.shop, "unknown")
	a.want(t, foundersFile, inAllLanguages("ok paid unpaid unpaid ok 1 pays"))

	// The shop's part covers the price of this order, so the shop must not call it unpaid.
	a.paySplit(t, a.shop, other, "added")
	a.want(t, foundersFile, inAllLanguages("ok paid unpaid error ok 1 pays"))

	for _, language := range []string{goLanguage, javaScript, python} {
		j := job{Node: a.net.api, Network: a.path(amendedFile), To: a.shop}
		if got, err := output(program(t.Context(), t, a.clients, language, "shop", j)); err == nil {
			t.Errorf("%s with the amended file: got %q, want a refusal of the file", language, got)
		}
	}

	a.net.stop(t)
}

// paySplit lets the stranger pay a price of 2 TUSD, of which a tenth is a share.
func (a *amending) paySplit(t *testing.T, to, share, memo string) {
	a.paradox(t, checkout(t), "pay 2 TUSD "+to+" --share "+share+"=10% --memo "+memo+
		" --yes --wait settled --network "+amendedFile+wallet)
}
