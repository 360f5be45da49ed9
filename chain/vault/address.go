package vault

import (
	"encoding/binary"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// Addresses derives the addresses of one network's vault.
type Addresses struct {
	Program solana.PublicKey
	Vault   solana.PublicKey
	Bump    uint8

	// Token2022 has the mints of the network file, with true for those of Token-2022. All others count as mints of
	// the classic Token program. It is nil for addresses that were not derived from a file.
	Token2022 map[intent.Key]bool

	// Revision is that of the program. NewAddresses leaves it zero, which counts as the latest.
	Revision Revision
}

// NewAddresses derives the vault of the network with this hash.
func NewAddresses(program intent.Key, network intent.Hash) Addresses {
	a := Addresses{Program: solana.PublicKey(program)}
	a.Vault, a.Bump = a.find([]byte("vault"), network[:])
	return a
}

// Purse is the account that counts the funds of a mint, and its bump.
func (a Addresses) Purse(mint intent.Key) (solana.PublicKey, uint8) {
	return a.find([]byte("purse"), a.Vault[:], mint[:])
}

// Tokens is the token account that holds the funds of a purse, and its bump.
func (a Addresses) Tokens(purse solana.PublicKey) (solana.PublicKey, uint8) {
	return a.find([]byte("tokens"), purse[:])
}

// Lacks reports whether the addresses are those of a network file that does not list a mint.
func (a Addresses) Lacks(mint intent.Key) bool {
	_, isListed := a.Token2022[mint]

	return a.Token2022 != nil && !isListed
}

// TokenProgram is the program of a mint.
func (a Addresses) TokenProgram(mint intent.Key) solana.PublicKey {
	if a.Token2022[mint] {
		return solana.Token2022ProgramID
	}
	return solana.TokenProgramID
}

// Associated is a wallet's associated token account of a mint.
func (a Addresses) Associated(owner solana.PublicKey, mint intent.Key) solana.PublicKey {
	token := a.TokenProgram(mint)
	k, _, err := solana.FindProgramAddress([][]byte{owner[:], token[:], mint[:]}, solana.SPLAssociatedTokenAccountProgramID)
	if err != nil {
		panic("vault: no associated address: " + err.Error()) // of 256 bumps about half are off the curve
	}
	return k
}

// Page is the index-th page of entries of a purse, and its bump.
func (a Addresses) Page(purse solana.PublicKey, index uint32) (solana.PublicKey, uint8) {
	return a.find([]byte("page"), purse[:], binary.LittleEndian.AppendUint32(nil, index))
}

// find cannot fail: of 256 bumps about half are off the curve.
func (a Addresses) find(seeds ...[]byte) (solana.PublicKey, uint8) {
	key, bump, err := solana.FindProgramAddress(seeds, a.Program)
	if err != nil {
		panic("vault: no program address: " + err.Error())
	}
	return key, bump
}
