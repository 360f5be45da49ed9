package cli

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

func TestEndingADelegationPromisesNoEndOfAConfirmedSession(t *testing.T) {
	t.Parallel()

	const promise = "may do nothing more"

	for prompt, want := range []string{promise, "paradox session revoke " + intent.Key{1}.String()} {
		var f network.File

		f.Params.PromptSessions = int64(prompt)

		got := describeDelegation(&f, ledger.Delegation{Key: intent.Key{1}}, intent.Mint{Symbol: "TUSD"})
		if !strings.Contains(got, want) || strings.Contains(got, promise) != (want == promise) {
			t.Errorf("prompt_sessions %d: got %q, want only %q", prompt, got, want)
		}
	}
}
