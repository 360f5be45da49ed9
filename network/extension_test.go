package network

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// mintAccount is the account of a mint of Token-2022 with these extensions, each of 8 bytes.
func mintAccount(extensions ...Extension) []byte {
	account := [mintKindAt + 1]byte{mintDecimals: 6, mintInitialized: 1, mintKindAt: mintKind}
	d := account[:]
	for _, e := range extensions {
		d = binary.LittleEndian.AppendUint16(d, uint16(e))
		d = binary.LittleEndian.AppendUint16(d, 8)
		d = append(d, make([]byte, 8)...)
	}
	return d
}

func TestExtensionsAreJudged(t *testing.T) {
	accepting := func(names ...string) *intent.Mint {
		return &intent.Mint{Symbol: "USD", Decimals: 6, Token2022: true, Accepts: names}
	}

	cases := []struct {
		mint       *intent.Mint
		extensions []Extension
		want       []string // one for each line of the error
	}{
		{accepting(), nil, nil},
		{accepting(), []Extension{18, 19, 20, 21, 22, 23}, nil},
		{accepting(), []Extension{1}, []string{"transfer-fee: its issuer can take a fee"}},
		{accepting(), []Extension{18, 12, 14}, []string{"permanent-delegate: its issuer can take the vault's tokens", "transfer-hook: its issuer"}},
		{accepting("permanent-delegate"), []Extension{12, 14}, []string{"transfer-hook: its issuer"}},
		{accepting("permanent-delegate", "transfer-hook"), []Extension{12, 14}, nil},
		{accepting(), []Extension{4}, []string{"confidential-transfer: its holders can hide amounts"}},
		{accepting(), []Extension{6}, []string{"default-state: its issuer can let new accounts begin frozen"}},
		{accepting(), []Extension{26}, []string{"pausable: its issuer can stop all transfers"}},
		{accepting(), []Extension{9}, []string{"non-transferable: its tokens cannot be moved"}},
		{accepting(), []Extension{7}, []string{"immutable-owner, which only token accounts have"}},
		{accepting(), []Extension{29}, []string{"unknown extension of Token-2022, 29"}},
	}

	for _, c := range cases {
		err := CheckMint(c.mint, true, mintAccount(c.extensions...))
		if err == nil {
			if len(c.want) > 0 {
				t.Errorf("extensions %v: got no error, want %q", c.extensions, c.want)
			}
			continue
		}

		lines := strings.Split(err.Error(), "\n")
		if len(lines) != len(c.want) {
			t.Errorf("extensions %v: got %q, want %q", c.extensions, lines, c.want)
			continue
		}
		for i, want := range c.want {
			if !strings.Contains(lines[i], want) {
				t.Errorf("extensions %v: got %q, want %q in it", c.extensions, lines[i], want)
			}
		}
	}
}

func TestAMintIsComparedWithItsAccount(t *testing.T) {
	classic := mintAccount()[:mintBytes]
	raw := mintAccount()
	raw[mintInitialized] = 0
	account := mintAccount()
	account[mintKindAt] = 2

	cases := []struct {
		mint      intent.Mint
		token2022 bool
		data      []byte
		want      string
	}{
		{intent.Mint{Decimals: 6}, false, classic, ""},
		{intent.Mint{Decimals: 6, Token2022: true}, true, classic, ""},
		{intent.Mint{Decimals: 6}, true, classic, "set token_2022 to true"},
		{intent.Mint{Decimals: 6, Token2022: true}, false, classic, "remove token_2022"},
		{intent.Mint{Decimals: 9}, false, classic, "has 6 decimals, not 9"},
		{intent.Mint{Token2022: true}, true, nil, "is not a mint"},
		{intent.Mint{Token2022: true}, true, raw, "is not a mint"},
		{intent.Mint{Token2022: true}, true, account, "is not a mint"},
		{intent.Mint{Token2022: true}, true, mintAccount()[:mintKindAt], "is not a mint"},
		{intent.Mint{Token2022: true}, true, append(mintAccount(), 18, 0, 9), "metadata-pointer has no length"},
		{intent.Mint{Token2022: true}, true, append(mintAccount(), 18, 0, 9, 0, 1), "metadata-pointer is longer than the account"},
	}

	for _, c := range cases {
		err := CheckMint(&c.mint, c.token2022, c.data)
		if c.want == "" && err != nil {
			t.Errorf("got %v, want no error", err)
		}
		if c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("got %v, want %q in it", err, c.want)
		}
	}
}

// Extensions that are accepted are part of what the founders sign, and a file without them has the hash that it always had.
func TestAcceptedExtensionsAreHashed(t *testing.T) {
	f := example()
	seen := map[intent.Hash]string{f.Hash(): "classic"}
	for _, m := range []string{"token-2022", "token-2022,transfer-fee", "token-2022,permanent-delegate", "token-2022,transfer-fee,permanent-delegate"} {
		var err error
		if f.Mints[0], err = ParseMint("USDC:" + f.Mints[0].Mint.String() + ":6:" + m); err != nil {
			t.Fatal(err)
		}
		if other, ok := seen[f.Hash()]; ok {
			t.Errorf("%s has the hash of %s, want another", m, other)
		}
		seen[f.Hash()] = m

		back, err := Parse(f.JSON())
		if err != nil || back.Hash() != f.Hash() {
			t.Errorf("%s: got %v from its JSON, want the same network", m, err)
		}
	}
}

func TestMintFlag(t *testing.T) {
	mint := key(1).String()
	for text, want := range map[string]string{
		"USD:" + mint + ":6:spl-token":   "name token-2022",
		"USD:" + mint + ":6:token-2022:": "is not SYMBOL:MINT:DECIMALS",
		"USD:" + mint:                    "is not SYMBOL:MINT:DECIMALS",
	} {
		if _, err := ParseMint(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q in it", text, err, want)
		}
	}
}

// Every extension that founders can accept has a meaning for them to read.
func TestWhatIsAcceptedIsExplained(t *testing.T) {
	for _, name := range acceptable() {
		if Meaning(name) == "" {
			t.Errorf("%s has no meaning", name)
		}
	}
	if got := Meaning("nothing"); got != "" {
		t.Errorf("got %q for an unknown name, want nothing", got)
	}
}

func FuzzMintExtensions(f *testing.F) {
	f.Add(mintAccount()[:mintBytes])
	f.Add(mintAccount(18, 19, 12))
	f.Add(append(mintAccount(1), 0, 0, 0))
	f.Fuzz(func(t *testing.T, data []byte) {
		extensions, err := MintExtensions(data)
		if err != nil && extensions != nil {
			t.Errorf("got %v with the error %v, want none", extensions, err)
		}

		if len(extensions)*extensionHead > len(data) {
			t.Errorf("got %d extensions in %d bytes", len(extensions), len(data))
		}
		m := intent.Mint{Token2022: true, Accepts: acceptable()}
		if CheckMint(&m, true, data) == nil && err != nil {
			t.Errorf("a mint that cannot be read passes: %v", err)
		}
	})
}
