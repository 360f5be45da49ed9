package network

import (
	"errors"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// inUTF16 returns ASCII text as PowerShell's > writes it.
func inUTF16(text string) string {
	return "\xff\xfe" + strings.Join(strings.Split(strings.ReplaceAll(text, "\n", "\r\n"), ""), "\x00") + "\x00"
}

func TestFilesAreReadAsPeopleSaveThem(t *testing.T) {
	f, card, signature := example(), exampleCard(t), example().Sign(founder(1))
	for form, save := range map[string]func(string) string{
		"BOM":    func(s string) string { return "\ufeff" + s },
		"UTF-16": inUTF16,
	} {
		if got, err := Parse([]byte(save(string(f.JSON())))); err != nil || got.Hash() != f.Hash() {
			t.Errorf("network file, %s: got %v, want the same hash", form, err)
		}

		if got, err := ParseCard([]byte(save(string(card.JSON())))); err != nil || got.Sig != card.Sig {
			t.Errorf("card, %s: got %v, want the same card", form, err)
		}
		if got, err := ParseSignature([]byte(save(string(signature.JSON())))); err != nil || got.Sig != signature.Sig {
			t.Errorf("signature, %s: got %v, want the same signature", form, err)
		}
	}
}

func TestFaultsOfTheTextHaveLineAndColumn(t *testing.T) {
	secret := strings.Repeat("5Kd", 29)
	for text, want := range map[string]string{
		"{\n  \"version\": 2,\n}":               "line 2, column 15: a comma follows the last element",
		"{\n  \"members\": [{\"weight\": -1}]}": "members[0].weight cannot be read (line 2, column 26)",
		"{\n  \"gap\": \"2\"}":                  "gap is a JSON string (line 2, column 10)",
		`{"fee_owner": "` + secret + `"}`:       "(87 characters, not shown) is not a key",
	} {
		_, err := Parse([]byte(text))
		if !errors.Is(err, usererr.Input) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "5Kd") {
			t.Errorf("%q: got %v, want bad input with %q", text, err, want)
		}
	}
}
