package vault_test

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
)

func TestATransactionErrorIsShownAsSolanaWritesIt(t *testing.T) {
	const want = `{"InstructionError":[0,{"Custom":6}]}`
	if got := vault.ErrorText(map[string]any{"InstructionError": []any{0, map[string]any{"Custom": 6}}}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
