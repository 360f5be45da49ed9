package wallet

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/intent"
)

// A multisig of Squads has two kinds of addresses. Its programs sign calls of other programs only for its vaults,
// which belong to the System program. The accounts that they own, above all that of the settings, never sign one.

// A SquadsError is the [ErrNoWallet] of an account that a program of Squads owns.
type SquadsError struct {
	Address intent.Key
	// Vault is the multisig's default vault. It is nil unless Address holds the multisig's settings.
	Vault *intent.Key
}

func (e *SquadsError) Error() string {
	if e.Vault == nil {
		return fmt.Sprintf("%v: %s is an account of Squads that cannot sign, so what it gets is lost; "+
			"use the multisig's vault, whose address Squads shows", ErrNoWallet, e.Address)
	}

	return fmt.Sprintf("%v: %s holds the settings of a Squads multisig and cannot sign, so what it gets is lost; "+
		"use the multisig's vault, which by default is %s", ErrNoWallet, e.Address, e.Vault)
}

// Unwrap returns [ErrNoWallet].
func (*SquadsError) Unwrap() error { return ErrNoWallet }

// LosesFunds reports whether an error is [ErrVaultAccount] or a [*SquadsError].
func LosesFunds(err error) bool {
	_, isOfSquads := errors.AsType[*SquadsError](err)

	return isOfSquads || errors.Is(err, ErrVaultAccount)
}

// A squadsProgram is one of the programs in github.com/Squads-Protocol. Each has its id in its src/lib.rs.
type squadsProgram struct {
	// settings is the name of the Anchor account that holds a multisig's settings.
	settings string
	// vaultSeeds derive the default vault from the address of the settings.
	vaultSeeds [][]byte
}

// squadsProgramOf describes the program that owns an account, if that is one of Squads.
func squadsProgramOf(program solana.PublicKey, account intent.Key) (squadsProgram, bool) {
	switch program.String() {
	case "SQDS4ep65T869zMMBKyuUq6aD6EgTu8psMjkvj52pCf":
		// v4 at c14a6d6: state/multisig.rs, and getVaultPda in sdk/multisig/src/pda.ts.
		return squadsProgram{
			settings: "Multisig", vaultSeeds: [][]byte{[]byte("multisig"), account[:], []byte("vault"), {0}},
		}, true
	case "SMPLecH534NA9acpos4G6x7uf3LWbCAwZQE9e8ZekMu":
		// squads-mpl, which is version 3, at 3440b74: state.rs, and the SDK's getAuthorityPDA. Authority 1 is the vault.
		return squadsProgram{
			settings: "Ms", vaultSeeds: [][]byte{[]byte("squad"), account[:], {1, 0, 0, 0}, []byte("authority")},
		}, true
	case "SMRTzfY6DfH5ik3TKiyLFfXexV8uSG3d2UksSCYdunG":
		// smart-account-program at 3997434: state/settings.rs, state/seeds.rs, and the SDK's getSmartAccountPda.
		seed := []byte("smart_account")

		return squadsProgram{settings: "Settings", vaultSeeds: [][]byte{seed, account[:], seed, {0}}}, true
	default:
		return squadsProgram{}, false
	}
}

// checkNotOfSquads returns a *SquadsError for an account of Squads. Anyone can assign an account to a program, but
// then its key can still sign.
func checkNotOfSquads(address intent.Key, a *rpc.Account) error {
	const discriminatorSize = 8 // Anchor begins an account with so many bytes of the hash of its name.

	program, ok := squadsProgramOf(a.Owner, address)
	if !ok || HasKey(address) {
		return nil
	}

	refusal := &SquadsError{Address: address}
	name := sha256.Sum256([]byte("account:" + program.settings))

	if bytes.HasPrefix(a.Data.GetBinary(), name[:discriminatorSize]) {
		vault, _, _ := solana.FindProgramAddress(program.vaultSeeds, a.Owner) // There is one for any seeds.
		refusal.Vault = new(intent.Key(vault))
	}

	return refusal
}
