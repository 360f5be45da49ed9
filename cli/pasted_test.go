package cli

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

// pastedPhrase was made for these tests, and pastedAccount is its first account.
const (
	pastedPhrase  = "soccer news bronze round useful forward dawn carpet auto visual strategy dwarf"
	pastedAccount = "Cd4HSk3qxct3tbBzGdJLhFbY484NX6qKRmCEn8PqVZLP"
)

func TestNoErrorRepeatsASecretArgument(t *testing.T) {
	s := newShell(t)
	t.Chdir(s.home)

	key := seeded('k')
	list, _ := json.Marshal([64]byte(key))
	words := strings.Fields(pastedPhrase)
	seed := hex.EncodeToString(key[32:])
	encoded := base64.StdEncoding.EncodeToString(key)

	// Each secret has the parts by which a repetition is recognised.
	secrets := []struct{ args, parts []string }{
		{[]string{key.String()}, []string{key.String()[:8], key.String()[70:]}},
		{[]string{encoded}, []string{encoded[:8], encoded[70:80]}},
		{[]string{seed}, []string{seed[:8], seed[50:]}},
		{[]string{string(list)}, []string{string(list[:8])}},
		{strings.SplitAfter(string(list), ","), []string{string(list[1:4])}},
		{[]string{pastedPhrase}, words},
		{[]string{strings.Join(words, "\n")}, words},
		{[]string{strings.Join(words, ",")}, words},
		{words, words},
		{words[:6], words},
	}

	for _, command := range []string{
		"", "help", "wallet", "wallet new", "version --json", "wallet address --passphrase-file=p --key",
		"status --timeout", "init --network", "receipt verify", "config set", "config set log.level", "keys restore",
		"contacts add ann", "contacts remove", "testnet up --members", "netting run", "completion",
	} {
		for _, secret := range secrets {
			args := slices.Concat(strings.Fields(command), secret.args)
			code, _, said := s.run(args...)

			if code == exitOK || slices.ContainsFunc(secret.parts, func(p string) bool { return strings.Contains(said, p) }) {
				t.Errorf("%.60q: got exit %d and %q, want an error without the secret", args, code, said)
			}
		}
	}
}
