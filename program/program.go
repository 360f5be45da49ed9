// Package program holds the vault program as it is deployed: the bytes of
// vault.so, built from vault/ by build.sh. Beside it lies the wallet program of
// test networks, which no other network needs.
package program

import (
	"crypto/sha256"
	_ "embed"
)

//go:embed vault.so
var code []byte

//go:embed testwallet.so
var testWallet []byte

// Code is the program's shared object. The caller must not change it.
func Code() []byte { return code }

// Hash is the SHA-256 of Code: what a network file pins.
func Hash() [32]byte { return sha256.Sum256(code) }

// TestWallet is the shared object of the program-derived wallet of tests and
// test networks. The caller must not change it.
func TestWallet() []byte { return testWallet }
