package phrase_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/bip39"

	"github.com/phantom-paradox/paradox/cli/internal/phrase"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// randomWallet returns a phrase of some length, and one of the keys that wallets derive from it.
func randomWallet(t *testing.T, random *rand.Rand, length int, passphrase string) (string, solana.PrivateKey) {
	entropy := make([]byte, length*4/3)
	for i := range entropy {
		entropy[i] = byte(random.Uint32())
	}

	words, phraseErr := bip39.NewMnemonic(entropy)
	seed := bip39.NewSeed(words, passphrase)

	account := fmt.Sprintf("m/44'/501'/%d'", random.IntN(100))
	path := []string{"m/44'/501'", account, account + "/0'"}[random.IntN(3)]

	key, keyErr := solana.PrivateKeyFromSeedAtPath(seed, path)
	if err := errors.Join(phraseErr, keyErr); err != nil {
		t.Fatal(err)
	}

	if random.IntN(4) == 0 {
		key = solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:ed25519.SeedSize]))
	}

	return words, key
}

func TestAPhraseOfAnyLengthRecoversItsKey(t *testing.T) {
	for seed := range testseed.Range(t, 0, 3) {
		random := rand.New(rand.NewPCG(seed, 0))

		for _, length := range []int{12, 15, 18, 21, 24} {
			passphrase := []string{"", "Two words", "café"}[random.IntN(3)]
			words, want := randomWallet(t, random, length, passphrase)

			separators := []string{" ", ", ", " 7. "}
			if passphrase == "" {
				separators = append(separators, "\n")
			}

			typed := strings.ReplaceAll(words, " ", separators[random.IntN(len(separators))]) + "\r\n" + passphrase
			words, passphrase = phrase.Split(typed)

			if got, err := phrase.Find(words, passphrase, intent.Key(want.PublicKey())); !bytes.Equal(got, want) {
				t.Fatalf("%q: got %x, %v, want the key of %s", typed, got, err, want.PublicKey())
			}
		}
	}
}
