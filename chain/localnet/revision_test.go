package localnet_test

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
)

// A ledger runs the revision of the vault that it began with, and shows that revision's code.
func TestALedgerKeepsItsRevision(t *testing.T) {
	released, fresh, program := t.TempDir(), t.TempDir(), localnet.DefaultVaultProgram()
	header := "paradox localnet 1\n" + string(make([]byte, 32)) + "\x01" + string(program[:])
	must(t, os.WriteFile(filepath.Join(released, "localnet.journal"), []byte(header), 0o600))

	first := solana.Hash(sha256.Sum256([]byte("paradox vault model 2")))
	for dir, want := range map[string]solana.Hash{released: first, fresh: localnet.CodeHash()} {
		for range 2 {
			s, c := manual(t, dir)
			a, err := c.GetAccountInfoWithOpts(t.Context(), program, &rpc.GetAccountInfoOpts{Encoding: solana.EncodingBase64})
			must(t, err)
			if shown := solana.Hash(sha256.Sum256(a.GetBinary())); shown != want || s.CodeHash() != want {
				t.Errorf("got code %s, named %s, want %s", shown, s.CodeHash(), want)
			}
			must(t, s.Close())
		}
	}
}
