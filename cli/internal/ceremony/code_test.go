package ceremony

import (
	"crypto/sha256"
	"os"
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/program"
)

func TestOnlyTheLatestRevisionIsOwnCode(t *testing.T) {
	first, err := os.ReadFile("../../../program/released/vault-1.so")
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name string
		code intent.Hash
		want bool
	}{
		{"the program", program.Hash(), true},
		{"its model", model.CodeHash(), true},
		{"revision 1", sha256.Sum256(first), false},
		{"the model of revision 1", model.CodeHashOf(vault.Revision1), false},
		{"another program", sha256.Sum256(program.TestWallet()), false},
	} {
		if got := IsOwnCode(c.code); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
