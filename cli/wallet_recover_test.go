package cli

import (
	"os"
	"strings"
	"testing"
)

// testPhrase is the first of BIP-39's test vectors. solders 0.29.0, which wraps Solana's Rust code, gave the addresses.
const testPhrase = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"

const (
	firstAccount  = "HAgk14JpMQLgt6rVgv7cBQFJWFto5Dqxi472uT3DKpqk" // firstAccount is m/44'/501'/0'/0'.
	hiddenAccount = "56u4aAiTCjGEcS4ksrFcqS3nxsRSmzkE3MiFHzY85ngF" // hiddenAccount is the same under "café".
)

func TestRecoveryFindsTheKeyOfAnAddress(t *testing.T) {
	for address, input := range map[string]string{
		"EHqmfkN89RJ7Y33CXM6uCzhVeuywHoJXZZLszBHHZy7o": testPhrase,            // the bare seed
		"2yWNVDfT5RX9pQ9Ttr2qorC6sMTvFfzRbmzTrnsfm9bU": testPhrase + "\ncafé", // the same, not normalised
		"D2PPQSYFe83nDzk96FqGumVU8JA7J8vj2Rhjc2oXzEi5": testPhrase + "\n",     // m/44'/501'
		"CqbBjsX4SdMo3Keivdhsy8dw7gud73Sne4xGZBeNyeq6": "\ufeff" + testPhrase, // m/44'/501'/99'
		"HpEZS3ojHQPGjxJQe9vbLFsfaJ44ooTDuPEeD3LwZtxz": testPhrase + " \r\n",  // m/44'/501'/99'/0'

		firstAccount:  strings.ReplaceAll(testPhrase, " a", "\n2. A"),
		hiddenAccount: testPhrase + "\r\ncafé\r\n",
	} {
		s := newShell(t)
		s.in = input
		s.expect(0, address, "wallet", "new", "--recover", address)
		s.expect(0, address, "wallet", "address")
	}
}

func TestRecoveryAsksForAPassphraseOnlyIfItNeedsOne(t *testing.T) {
	for address, typed := range map[string][]string{firstAccount: {testPhrase}, hiddenAccount: {testPhrase, "café"}} {
		s := newShell(t)
		s.secret = func(string) (string, error) {
			if len(typed) == 0 {
				return "", errTerminal
			}

			defer func() { typed = typed[1:] }()

			return typed[0], nil
		}
		s.expect(0, address, "wallet", "new", "--recover", address)
	}
}

func TestAFailedRecoveryWritesAndShowsNothing(t *testing.T) {
	for input, want := range map[string]string{
		testPhrase:       "check the address and the passphrase",
		testPhrase + "s": "misspelt",
		testPhrase[8:]:   "this has 11",

		strings.Repeat(testPhrase, 50): "standard input",
	} {
		s := newShell(t)
		s.in = input
		code, _, said := s.run("wallet", "new", "--recover", hiddenAccount)

		files, _ := os.ReadDir(s.home)
		if code != exitUsage || !strings.Contains(said, want) || strings.Contains(said, "abandon") || len(files) > 0 {
			t.Errorf("got exit %d, %q and the files %v, want exit 2, %q and none", code, said, files, want)
		}
	}
}
