package pasted

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
)

var key = solana.PrivateKey(ed25519.NewKeyFromSeed([]byte("thirty-two bytes of a test seed.")))

func secrets() []string {
	list, _ := json.Marshal([64]byte(key))

	return []string{
		key.String(), "exec:" + key.String(), hex.EncodeToString(key), base64.StdEncoding.EncodeToString(key),
		string(list), strings.ReplaceAll(string(list), ",", ", "), strings.Repeat("abandon ", 11) + "about",
	}
}

// lookalikes returns texts that can be damaged or partial keys as well as hashes.
func lookalikes() []string {
	return []string{
		key.String()[:80] + "0", key.String()[:60], key.String()[:44] + " " + key.String()[44:],
		key[:32].String(), "0x" + hex.EncodeToString(key[:32]), strings.Repeat("5e", 64),
	}
}

func TestNoPartOfASecretIsShown(t *testing.T) {
	for _, secret := range slices.Concat(secrets(), lookalikes()) {
		unquoted := append([]string{"--key"}, strings.Fields(secret)...)

		for _, args := range [][]string{{"--key=" + secret}, {"--key=", secret}, {"--payer", secret, "-y"}, unquoted} {
			for _, part := range []string{secret, secret[:12], secret[len(secret)-12:]} {
				got := Hide(args, fmt.Sprintf("%q is wrong", part))
				if strings.Contains(got, part[:7]) || !strings.Contains(got, advice) {
					t.Errorf("%q: got %s, want the advice without the secret", args, got)
				}
			}
		}
	}
}

func TestUsualNamesAreShown(t *testing.T) {
	for _, name := range []string{key.PublicKey().String() + ".json", strings.Repeat("long/", 20) + "key", "my key"} {
		if got := Hide([]string{"--key", name}, name); got != name {
			t.Errorf("got %q, want %q", got, name)
		}
	}
}

func TestAnErrorStaysWholeBesideHarmlessArguments(t *testing.T) {
	const memo = "for the work that you did in May, and the rest of the old invoice"

	for _, args := range [][]string{
		{"pay", "1", "TUSD", key.PublicKey().String()},
		{"init", "--hash", strings.Repeat("5e", 32)},
		{"intent", "show", "bafkrei" + strings.Repeat("a2", 26)},
		{"bid", "show", "https://node.example/wallet#bid:" + strings.Repeat("Ab1", 40)},
		{"payout", "/" + strings.Repeat("Long", 20) + "/salaries.csv"},
	} {
		want := "the payment may have settled; check " + args[len(args)-1]
		if got := Hide(append(args, "--memo", memo), want); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnErrorStaysWholeBesideAMemoThatLooksLikeAList(t *testing.T) {
	const want = "the payment of 5 TUSD may have settled; check it before you pay again"

	for _, memo := range []string{
		"thank you very much again, good work on the roof", "thank you very much again may",
		"rooms 5," + strings.Repeat("7,", 25),
	} {
		if got := Hide([]string{"pay", "5", "TUSD", "ann", "--memo", memo}, want); got != want {
			t.Errorf("%q: got %q, want %q", memo, got, want)
		}
	}
}

func TestSpaceAroundASeedDoesNotShowIt(t *testing.T) {
	seed := hex.EncodeToString(key[:32])

	for _, arg := range []string{seed + "\r", " " + seed, "'" + seed + "'"} {
		if got := Hide([]string{"wallet", arg}, "unexpected argument "+arg); strings.Contains(got, seed[:8]) {
			t.Errorf("got %q, want it without the seed", got)
		}
	}
}

func TestOnlyAWholeSecretIsCertain(t *testing.T) {
	for _, name := range slices.Concat(secrets(), lookalikes()) {
		want := slices.Contains(secrets(), name)
		if got := IsSecret(name); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}

func FuzzHide(f *testing.F) {
	f.Add("--payer", key.String())
	f.Fuzz(func(t *testing.T, before, after string) {
		if got := Hide([]string{before, "--key", key.String(), after}, key.String()); strings.Contains(got, key.String()) {
			t.Errorf("got %s, want no key", got)
		}
	})
}
