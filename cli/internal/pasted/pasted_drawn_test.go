package pasted_test

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go/base58"

	"github.com/phantom-paradox/paradox/cli/internal/pasted"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// A value is what follows a flag, with the flags after which it counts as a secret.
type value struct {
	args, secretAfter []string
	isHiddenAnywhere  bool
}

// randomValues returns one value of each shape. It creates a file whose name looks like a secret.
func randomValues(t *testing.T, random *rand.Rand) []value {
	key := make([]byte, 64)
	for i := range key {
		key[i] = byte(1 + random.IntN(255))
	}

	file := hex.EncodeToString(key[:40])
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	words := slices.Repeat([]string{"zoo", "abandon", "ábaco"}, 4+random.IntN(5))
	block := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	all := []string{"--key", "--payer", "--recover", "--for"}

	return []value{
		{args: []string{base58.Encode(key)}, secretAfter: all, isHiddenAnywhere: true},
		{args: []string{hex.EncodeToString(key)}, secretAfter: all, isHiddenAnywhere: true},
		{args: []string{base64.StdEncoding.EncodeToString(key)}, secretAfter: all, isHiddenAnywhere: true},
		{args: strings.Fields(fmt.Sprintf("%d", key)), secretAfter: all, isHiddenAnywhere: true},
		{args: []string{strings.Join(words, " ")}, secretAfter: all, isHiddenAnywhere: true},
		{args: []string{string(block)}, secretAfter: all, isHiddenAnywhere: true},
		{args: words, secretAfter: all, isHiddenAnywhere: true},
		{args: []string{base58.Encode(key[:32])}, secretAfter: []string{"--key", "--payer"}},
		{args: []string{base58.Encode(key) + ".json"}, isHiddenAnywhere: true},
		{args: []string{file}},
		{args: []string{"exec:" + file}},
		{args: append([]string{"alice", "--memo"}, words...)},
	}
}

func TestOnlyASecretIsHiddenInAnySpelling(t *testing.T) {
	t.Chdir(t.TempDir())

	for seed := range testseed.Range(t, 0, 5) {
		random := rand.New(rand.NewPCG(seed, 0))

		for _, v := range randomValues(t, random) {
			for _, flag := range []string{"--key", "--payer", "--recover", "--for", "--memo"} {
				spellings := [][]string{{flag, v.args[0]}, {flag + "=" + v.args[0]}}
				rest := []string{"--json", "--key"}[:random.IntN(3)]
				args := slices.Concat([]string{"pay"}, spellings[random.IntN(2)], v.args[1:], rest)

				message := "cannot use " + v.args[0]
				got := pasted.Hide(args, message)
				isSecret := slices.Contains(v.secretAfter, flag)

				if isSecret && (strings.Contains(got, v.args[0]) || !strings.Contains(got, "value of "+flag)) {
					t.Fatalf("%q: got %q, want the flag without its value", args, got)
				}

				if !isSecret && !v.isHiddenAnywhere && got != message {
					t.Fatalf("%q: got %q, want %q", args, got, message)
				}

				if v.isHiddenAnywhere && strings.Contains(got, v.args[0]) {
					t.Fatalf("%q: got %q, want it without the value", args, got)
				}
			}
		}
	}
}
