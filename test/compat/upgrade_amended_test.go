//go:build compat

package compat

import (
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

// TestUpgradeOfTheRulesLetsReleasedClientsWorkOrStop runs the clients of 0.11.0, which know no amendments. None of them
// calls an order unpaid that a stranger has paid.
func TestUpgradeOfTheRulesLetsReleasedClientsWorkOrStop(t *testing.T) {
	t.Parallel()

	a := startAmending(t, lastRelease(t))

	a.adopt(t, network.Amendment{MaxItems: a.rules.Params.MaxItems + 1, SettlerBps: a.rules.Params.SettlerBps + 1})
	a.adopt(t, network.Amendment{Version: network.Version})
	a.pay(t, "TUSD", "usual")
	a.want(t, foundersFile, inAllLanguages("ok paid unpaid unpaid ok 1 pays"))

	a.pay(t, "TUSD", "crafted")
	a.want(t, foundersFile, outcomes{
		goLanguage: "ok paid error unpaid error 0 pays",
		javaScript: "ok paid error error error 0 banned pays",
		python:     "ok paid error unpaid error 0 pays",
	})

	a.addMintAndPay(t)
	a.want(t, foundersFile, outcomes{
		goLanguage: "ok paid error error error 0 pays",
		javaScript: "error error error error error 0 banned stops",
		python:     "error paid error error error 0 pays",
	})

	for _, language := range []string{goLanguage, javaScript} {
		j := job{Node: a.net.api, Network: a.path(amendedFile), To: a.shop}
		if got, err := output(program(t.Context(), t, a.clients, language, "shop", j)); err == nil {
			t.Errorf("%s with the amended file: got %q, want a refusal of the file", language, got)
		}
	}

	a.net.stop(t)
}

func TestUpgradeOfTheFeeLetsReleasedClientsWorkOrStop(t *testing.T) {
	t.Parallel()

	a := startAmending(t, lastRelease(t))

	a.adopt(t, network.Amendment{FeeBps: new(uint64(30)), Notice: 86_400})
	a.pay(t, "TUSD", "usual")
	a.want(t, foundersFile, outcomes{
		goLanguage: "ok paid unpaid unpaid ok 1 pays",
		javaScript: "error error error error error 0 banned stops",
		python:     "ok error unpaid unpaid error 0 pays",
	})

	a.net.stop(t)
}
