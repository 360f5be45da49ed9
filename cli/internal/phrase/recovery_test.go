package phrase_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/bip39"

	"github.com/phantom-paradox/paradox/cli/internal/phrase"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/internal/usererr"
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
	for seed := range testseed.Range(t, 0, 2) {
		random := rand.New(rand.NewPCG(seed, 0))

		for _, length := range []int{12, 15, 18, 21, 24} {
			passphrase := []string{"", "Two words", "café"}[random.IntN(3)]
			words, want := randomWallet(t, random, length, passphrase)

			address := intent.Key(want.PublicKey())

			for _, perRow := range []int{12, 1 + random.IntN(length)} {
				typed := layOut(random, words, perRow) + passphrase + []string{"", "\n", "\n\nmy savings\n"}[random.IntN(3)]
				if got, err := phrase.Find(typed, address); !bytes.Equal(got, want) {
					t.Fatalf("%q: got %x, %v, want the key of %s", typed, got, err, address)
				}
			}
		}
	}
}

// layOut writes a phrase in rows, each with its end.
func layOut(random *rand.Rand, words string, perRow int) string {
	separator := []string{" ", ", ", " 7. "}[random.IntN(3)]
	rowEnd := []string{"\n", "\r\n", "\r", "\n\n"}[random.IntN(4)]

	var text strings.Builder
	for row := range slices.Chunk(strings.Fields(words), perRow) {
		text.WriteString(strings.Join(row, separator) + rowEnd)
	}

	return text.String()
}

func TestAskEndsAtTheRowThatDecides(t *testing.T) {
	const passphrase = "Tr0ub4dor"

	words, key := randomWallet(t, rand.New(rand.NewPCG(1, 0)), 24, passphrase)
	list := strings.Fields(words)
	halves := []string{strings.Join(list[:12], " "), strings.Join(list[12:], " ")}

	for name, c := range map[string]struct {
		rows   []string
		pasted int // pasted is how many of the rows arrive at once.
		want   error
	}{
		"typed word by word":         {rows: append(slices.Clone(list), passphrase)},
		"typed in two rows":          {rows: []string{halves[0], halves[1], passphrase}},
		"pasted with blank and note": {rows: []string{halves[0], "", halves[1], "", "savings", passphrase}, pasted: 5},
		"a wrong passphrase":         {rows: []string{words, "Tr0ub4dour"}, want: phrase.ErrOtherWallet},
		"no passphrase":              {rows: []string{words, ""}, want: phrase.ErrOtherWallet},
		"too few words":              {rows: []string{list[0], list[1], ""}, want: usererr.Input},
	} {
		read := 0

		_, err := phrase.Ask(phrase.Prompter{
			HasMore: func() bool { return read < c.pasted },
			ReadLine: func(string) (string, error) {
				if read++; read > len(c.rows) {
					return "", io.EOF
				}

				return c.rows[read-1], nil
			},
		}, intent.Key(key.PublicKey()))
		if !errors.Is(err, c.want) || read != len(c.rows) {
			t.Errorf("%s: got %v after %d rows, want %v after %d", name, err, read, c.want, len(c.rows))
		}
	}
}

func TestAskTakesAPhraseInAnotherLanguageRowByRow(t *testing.T) {
	const passphrase = "Tr0ub4dor"

	rows := slices.Repeat([]string{"abeja bosque cielo dedo enero fuego"}, 4)
	want := ed25519.NewKeyFromSeed(bip39.NewSeed(strings.Join(rows, " "), passphrase)[:ed25519.SeedSize])
	rows = append(rows, passphrase)

	got, err := phrase.Ask(phrase.Prompter{
		HasMore: func() bool { return false },
		ReadLine: func(string) (string, error) {
			if len(rows) == 0 {
				return "", io.EOF
			}

			row := rows[0]
			rows = rows[1:]

			return row, nil
		},
	}, intent.Key(want[ed25519.SeedSize:]))
	if !bytes.Equal(got, want) {
		t.Errorf("got %v with %d rows unread, want the key", err, len(rows))
	}
}
