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

const (
	// MaxInput bounds a phrase with its passphrase and notes, in bytes.
	MaxInput = 4 << 10
	// accounts is how many accounts of a wallet app are searched.
	accounts = 100

	// A phrase has one of the lengths from minWords to maxWords that are multiples of wordsStep.
	minWords, maxWords, wordsStep = 12, 24, 3
)

// ErrOtherWallet means that a phrase does not lead to the address.
var ErrOtherWallet = usererr.Input.Errorf("the phrase does not lead to that address")

// A reading is one way to take the first words of a text as a phrase.
type reading struct {
	phrase  string
	endsRow bool     // endsRow is set if no word follows the phrase in its last row.
	rest    []string // rest has the later rows that are not empty.
}

// Find returns the key of an address from a text that begins with its phrase, in any number of rows. A passphrase has
// a row of its own, which is the next or the last. Find ignores the phrase's case, numbering and punctuation, and notes
// after it. The address is known, so it is safe to try each reading.
func Find(text string, address intent.Key) (ed25519.PrivateKey, error) {
	all := readings(text)

	for _, r := range all {
		for _, passphrase := range r.passphrases() {
			if key := search(bip39.NewSeed(r.phrase, passphrase), address); key != nil {
				return key, nil
			}
		}
	}

	// The checksum counts only now, because phrases in other languages fail it too.
	switch {
	case slices.ContainsFunc(all, func(r reading) bool { return r.endsRow && bip39.IsMnemonicValid(r.phrase) }):
		return nil, fmt.Errorf("%w in its first %d accounts; check the address and the passphrase", ErrOtherWallet, accounts)
	case slices.ContainsFunc(all, func(r reading) bool { return r.endsRow }):
		return nil, fmt.Errorf("%w: if it is in English, a word is misspelt or out of order", ErrOtherWallet)
	}

	return nil, usererr.Input.Errorf("a recovery phrase has 12, 15, 18, 21 or 24 words, and this has %d", len(words(text)))
}

// readings returns one reading for each length that a phrase can have.
func readings(text string) []reading {
	var (
		all  []reading
		list []string
	)

	rows := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	for i, row := range rows {
		inRow := words(row)
		for j, word := range inRow {
			list = append(list, word)
			if n := len(list); n >= minWords && n <= maxWords && n%wordsStep == 0 {
				all = append(all, reading{phrase: strings.Join(list, " "), endsRow: j == len(inRow)-1, rest: rows[i+1:]})
			}
		}
	}

	return all
}

// passphrases returns those to try. BIP-39 normalises a passphrase, but not every implementation does.
func (r reading) passphrases() []string {
	list := []string{""}

	for i, row := range r.rest {
		if i == 0 || i == len(r.rest)-1 {
			list = append(list, norm.NFKD.String(row), row)
		}
	}

	return slices.Compact(list)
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
