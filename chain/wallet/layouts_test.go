package wallet

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"unicode/utf8"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// resolveList resolves a hook's list. Every account has the list's bytes as its data.
func resolveList(list []byte) ([]*solana.AccountMeta, error) {
	h := newHookCall(vault.Addresses{}, solana.PublicKey{1}, intent.Key{2}, solana.PublicKey{3}, 4)
	h.read = func(solana.PublicKey) ([]byte, error) { return list, nil }
	if err := h.resolve(); err != nil {
		return nil, err
	}
	return h.further(nil)
}

func listOf(rules ...[]byte) []byte {
	size := 4 + len(rules)*hookRuleSize
	list := append([]byte(hookExecute), byte(size), byte(size>>8), 0, 0, byte(len(rules)), 0, 0, 0)
	for _, r := range rules {
		list = slices.Concat(list, r, make([]byte, hookRuleSize-len(r)))
	}
	return list
}

func unservableLists() map[string][]byte {
	var many [][]byte
	for i := range byte(11) {
		many = append(many, []byte{0, 100 + i})
	}

	return map[string][]byte{
		"13 accounts":                listOf(many...),
		"cut off":                    listOf([]byte{0})[:30],
		"of another instruction":     append([]byte{0}, listOf()[1:]...),
		"an unknown rule":            listOf([]byte{3}),
		"an unknown seed":            listOf([]byte{1, 5}),
		"a literal beyond the rule":  listOf([]byte{1, 1, 31}),
		"a seed of 33 bytes":         listOf([]byte{1, 4, 0, 0, 33}),
		"a later account as program": listOf([]byte{128 + 5}),
		"a later account as seed":    listOf([]byte{1, 3, 5}),
		"beyond the instruction":     listOf([]byte{1, 2, 9, 8}),
		"beyond an account":          listOf([]byte{2, 2, 0, 255}),
	}
}

func TestHookListsThatCannotBeServed(t *testing.T) {
	for name, list := range unservableLists() {
		if got, err := resolveList(list); !errors.Is(err, ErrHook) {
			t.Errorf("%s: got %v, %v, want %v", name, got, err, ErrHook)
		}
	}
}

func TestAnAccountThatAHookListsTwiceIsPassedOnce(t *testing.T) {
	writable := slices.Concat([]byte{0, 9}, make([]byte, 31), []byte{1, 1}) // and a signer
	got, err := resolveList(listOf([]byte{0, 9}, writable))
	if want := *solana.Meta(solana.PublicKey{9}).WRITE(); err != nil || len(got) != 3 || *got[2] != want {
		t.Errorf("got %v, %v, want the program, its list and %v", got, err, want)
	}
}

func FuzzHookList(f *testing.F) {
	for _, list := range unservableLists() {
		f.Add(list)
	}
	f.Add(listOf([]byte{1, 1, 1, 'a', 2, 8, 8, 3, 0, 4, 2, 0, 32}))
	f.Fuzz(func(t *testing.T, list []byte) {
		got, _ := resolveList(list)
		if len(got) > maxHookAccounts || slices.ContainsFunc(got, func(a *solana.AccountMeta) bool { return a.IsSigner }) {
			t.Errorf("got %v, want at most %d accounts, none of which signs", got, maxHookAccounts)
		}
	})
}

func FuzzParseMetadata(f *testing.F) {
	f.Add(slices.Concat([]byte{4}, make([]byte, 64), []byte{2, 0, 0, 0, 'a', 0}, make([]byte, 10), []byte{1, 1, 0, 0, 0}))
	f.Add(bytes.Repeat([]byte{4}, 100))
	f.Fuzz(func(t *testing.T, d []byte) {
		if got := parseMetadata(d).name; len(got) > 32 || !utf8.ValidString(got) {
			t.Errorf("got the name %q, want at most 32 bytes of UTF-8", got)
		}
	})
}
