package keys

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"filippo.io/age"
	"github.com/gagliardetto/solana-go/base58"
)

// privateFile writes a file that only its owner can read, and returns its path.
func privateFile(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// inUTF16 returns a text with a byte order mark, which selects the order.
func inUTF16(mark, text string) string {
	b := []byte(mark)
	for _, unit := range utf16.Encode([]rune(text)) {
		if mark == bigEndian {
			unit = unit<<8 | unit>>8
		}
		b = append(b, byte(unit), byte(unit>>8))
	}
	return string(b)
}

// The JavaScript and Python packages run the same vectors.
func TestKeyFileVectors(t *testing.T) {
	var vectors struct {
		Address string
		Files   []struct {
			Form, Passphrase, Error string
			File                    []byte
		}
	}
	b, err := os.ReadFile("../../docs/spec/vectors/keyfiles.json")
	if err = errors.Join(err, json.Unmarshal(b, &vectors)); err != nil || len(vectors.Files) == 0 {
		t.Fatalf("got %d vectors, %v, want some", len(vectors.Files), err)
	}

	for _, v := range vectors.Files {
		var ask Passphrase
		if v.Passphrase != "" {
			ask = say(v.Passphrase)
		}
		key, err := LoadSolana(privateFile(t, string(v.File)), ask)

		switch {
		case v.Error == "" && (err != nil || base58.Encode(key[ed25519.SeedSize:]) != vectors.Address):
			t.Errorf("%s: got %v, want the key of %s", v.Form, err, vectors.Address)
		case v.Error != "" && (err == nil || !strings.Contains(err.Error(), v.Error)):
			t.Errorf("%s: got %v, want an error with %q", v.Form, err, v.Error)
		case err != nil && strings.Contains(err.Error(), "damaged") != strings.HasPrefix(v.Form, "damaged"):
			t.Errorf("%s: got %v, want only damaged keys to be called so", v.Form, err)
		}
	}
}

// oddPassphraseFiles returns files that all mean the passphrase "Zoë 上 horse".
func oddPassphraseFiles() map[string]string {
	const pass = "Zoë 上 horse" // In UTF-16, one byte of 上 is that of a line feed.
	return map[string]string{
		"clean":             pass + "\n",
		"BOM":               "\ufeff" + pass + "\r\n",
		"blanks":            " " + pass + " \t\u00a0\r\r\n",
		"decomposed":        strings.Replace(pass, "ë", "e\u0308", 1),
		"UTF-16":            inUTF16(littleEndian, pass+"\r\n"),
		"UTF-16 big-endian": inUTF16(bigEndian, pass+"\r\nmore"),
	}
}

// fromFile returns the passphrase of a file with the given content.
func fromFile(t *testing.T, content string) string {
	t.Helper()
	pass, err := PassphraseFile(privateFile(t, content))
	if err != nil {
		t.Fatal(err)
	}
	return pass
}

func TestANewSealOpensWithEveryFormOfItsPassphrase(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	for sealedWith, content := range oddPassphraseFiles() {
		path := filepath.Join(t.TempDir(), "key")
		if err := WriteSealed(path, key, fromFile(t, content), 1); err != nil {
			t.Fatal(err)
		}

		for openedWith, content := range oddPassphraseFiles() {
			if got, err := LoadSolana(path, say(fromFile(t, content))); err != nil || !key.Equal(got) {
				t.Errorf("sealed with %s, opened with %s: got %v, want the key", sealedWith, openedWith, err)
			}
		}
	}
}

func TestKeysSealedWithTheRawBytesOfAFileOpen(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	files := oddPassphraseFiles()
	files["random bytes"], files["only blanks"] = "\x81\x01\xfe\rabc\x00", "         \n"
	files["UTF-16 in ASCII"], files["Windows-1252"] = inUTF16(littleEndian, "horse\r\n"), "Zo\xeb horse\r\n"

	for form, content := range files {
		line, _, _ := strings.Cut(content, "\n") // as 5306189 reads it
		to, err := age.NewScryptRecipient(strings.TrimSuffix(line, "\r"))
		if err != nil {
			t.Fatal(err)
		}
		to.SetWorkFactor(1)

		var file bytes.Buffer
		w, err := age.Encrypt(&file, to)
		if err != nil {
			t.Fatal(err)
		}
		_, err = w.Write(solanaText(key))
		if err = errors.Join(err, w.Close()); err != nil {
			t.Fatal(err)
		}

		if got, err := LoadSolana(privateFile(t, file.String()), say(fromFile(t, content))); err != nil || !key.Equal(got) {
			t.Errorf("%s: got %v, want the key", form, err)
		}
	}
}

func TestABackupSurvivesCopying(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "keys")
	made, err := Create(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files() { // A backup also holds keys that were saved by PowerShell.
		b, err := os.ReadFile(filepath.Join(dir, name))
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(inUTF16(littleEndian, string(b))), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}

	b, err := Backup(dir, nil, "away", 1)
	if err != nil {
		t.Fatal(err)
	}

	for form, text := range map[string]string{
		"UTF-16":   inUTF16(littleEndian, strings.ReplaceAll(string(b), "\n", "\r\n")),
		"terminal": "$ paradox keys backup\n" + strings.ReplaceAll(string(b), "\n", "   \n") + "Keep it safe.\n$ ",
		"mail":     "> " + strings.ReplaceAll(string(b), "\n", "\n> "),
		"note":     strings.NewReplacer("\n", " ", "-----", "——-").Replace(string(b)),
	} {
		got, err := Restore(filepath.Join(t.TempDir(), "keys"), []byte(text), say("away"))
		if err != nil {
			t.Fatalf("%s: got %v, want the keys", form, err)
		}
		sameKeys(t, got, made)
	}
}
