package pasted

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"github.com/gagliardetto/solana-go/base58"
	"github.com/gagliardetto/solana-go/bip39"
)

const pemLabel = "PRIVATE KEY-----"

// IsSecret reports whether a file's name is certainly a secret: a keypair whose halves match, a recovery phrase whose
// checksum holds, or a key in PEM. No hash or address is one.
func IsSecret(name string) bool {
	name = strings.TrimSpace(strings.TrimPrefix(name, "exec:"))

	// A notation that does not fit yields no keypair, so its error does not matter.
	var fromList []byte

	_ = json.Unmarshal([]byte(name), &fromList)
	fromBase58, _ := base58.Decode(name)
	fromBase64, _ := base64.StdEncoding.DecodeString(name)
	fromHex, _ := hex.DecodeString(strings.TrimPrefix(name, "0x"))

	return slices.ContainsFunc([][]byte{fromList, fromBase58, fromBase64, fromHex}, isKeypair) ||
		bip39.IsMnemonicValid(strings.ToLower(name)) || strings.Contains(name, pemLabel)
}

func isKeypair(raw []byte) bool {
	return len(raw) == ed25519.PrivateKeySize &&
		ed25519.NewKeyFromSeed(raw[:ed25519.SeedSize]).Equal(ed25519.PrivateKey(raw))
}
