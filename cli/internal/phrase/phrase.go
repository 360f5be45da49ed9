// Package phrase finds a wallet's key from its BIP-39 recovery phrase. Wallets derive different keys from one phrase,
// so it searches for a known address. No error repeats a word of the phrase.
package phrase

import (
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/bip39"
	"golang.org/x/text/unicode/norm"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// accounts is how many accounts of a wallet app are searched.
const accounts = 100

// ErrOtherWallet means that a phrase does not lead to the address.
var ErrOtherWallet = usererr.Input.Errorf("the phrase does not lead to that address")

// Split separates a phrase from the passphrase on its second line. A text whose first line is too short for a phrase is
// all phrase.
func Split(text string) (phrase, passphrase string) {
	first, rest, _ := strings.Cut(text, "\n")
	if !hasValidLength(words(first)) {
		return text, ""
	}

	second, _, _ := strings.Cut(rest, "\n")

	return first, strings.TrimSuffix(second, "\r")
}

// Find returns the key of an address. It ignores the phrase's case, numbering and punctuation.
func Find(phrase, passphrase string, address intent.Key) (ed25519.PrivateKey, error) {
	list := words(phrase)
	if !hasValidLength(list) {
		return nil, usererr.Input.Errorf("a recovery phrase has 12, 15, 18, 21 or 24 words, and this has %d", len(list))
	}

	phrase = strings.Join(list, " ")

	// BIP-39 normalises the passphrase, but not every implementation does.
	for _, pass := range slices.Compact([]string{norm.NFKD.String(passphrase), passphrase}) {
		if key := search(bip39.NewSeed(phrase, pass), address); key != nil {
			return key, nil
		}
	}

	if !bip39.IsMnemonicValid(phrase) { // Only now, because phrases in other languages fail it too.
		return nil, fmt.Errorf("%w: if it is in English, a word is misspelt or out of order", ErrOtherWallet)
	}

	return nil, fmt.Errorf("%w in its first %d accounts; check the address and the passphrase", ErrOtherWallet, accounts)
}

// search tries the bare seed, which solana-keygen uses, and the paths of wallet apps and devices.
func search(seed []byte, address intent.Key) ed25519.PrivateKey {
	if key := ed25519.NewKeyFromSeed(seed[:ed25519.SeedSize]); intent.Key(key[ed25519.SeedSize:]) == address {
		return key
	}

	paths := []string{"m/44'/501'"}
	for n := range accounts {
		paths = append(paths, fmt.Sprintf("m/44'/501'/%d'/0'", n), fmt.Sprintf("m/44'/501'/%d'", n))
	}

	for _, path := range paths {
		if key, err := solana.PrivateKeyFromSeedAtPath(seed, path); err == nil && intent.Key(key.PublicKey()) == address {
			return ed25519.PrivateKey(key)
		}
	}

	return nil
}

func words(text string) []string {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsMark(r) }
	return strings.FieldsFunc(strings.ToLower(norm.NFKD.String(text)), separates)
}

func hasValidLength(list []string) bool {
	return len(list) >= 12 && len(list) <= 24 && len(list)%3 == 0
}
