package keys

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// quick is a work factor that tests can afford.
const quick = 4

func say(pass string) Passphrase { return func(string) (string, error) { return pass, nil } }

func TestASealedKeyNeedsItsPassphrase(t *testing.T) {
	path, key := filepath.Join(t.TempDir(), "k.json"), ed25519.NewKeyFromSeed(bytes.Repeat([]byte{7}, 32))
	if err := WriteSealed(path, key, "correct horse", quick); err != nil {
		t.Fatal(err)
	}

	if info, err := os.Stat(path); err != nil {
		t.Error(err)
	} else if got := info.Mode().Perm(); got != 0o600 {
		t.Errorf("a sealed key's file has mode %v, want %v", got, os.FileMode(0o600))
	}
	if got, err := LoadSolana(path, say("correct horse")); err != nil || !got.Equal(key) {
		t.Errorf("with its passphrase: got %v, %v, want the key that was sealed", got, err)
	}

	for _, pass := range []string{"wrong", ""} {
		_, err := LoadSolana(path, say(pass))
		if !errors.Is(err, ErrPassphrase) {
			t.Fatalf("with passphrase %q: got %v, want %v", pass, err, ErrPassphrase)
		}
		if pass != "" && strings.Contains(err.Error(), pass) {
			t.Errorf("the error %q contains the passphrase, want it kept out", err)
		}
	}

	if _, err := LoadSolana(path, nil); !errors.Is(err, ErrSealed) || !strings.Contains(err.Error(), "--passphrase-file") {
		t.Errorf("got %v, want %v and %q in it", err, ErrSealed, "--passphrase-file")
	}
	none := errors.New("no terminal")
	if _, err := LoadSolana(path, func(string) (string, error) { return "", none }); !errors.Is(err, none) {
		t.Errorf("got %v, want %v", err, none)
	}
}

func TestAHomeIsSealedWhole(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "keys")
	made, err := Create(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{MemberFile, VRFFile, FeePayerFile} {
		path := filepath.Join(dir, name)
		clear, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := Seal(path, "pass", quick); err != nil {
			t.Fatal(err)
		}

		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if begin := "-----BEGIN AGE ENCRYPTED FILE-----"; !bytes.HasPrefix(b, []byte(begin)) {
			t.Errorf("%s: got %s, want a text that begins with %q", name, b, begin)
		}
		if bytes.Contains(b, clear[:8]) {
			t.Errorf("%s: got %s, want nothing of the key unencrypted", name, b)
		}
		if err := Seal(path, "pass", quick); !errors.Is(err, ErrSealed) {
			t.Errorf("sealed twice: got %v, want %v", err, ErrSealed)
		}
	}

	asked := 0
	got, err := Load(dir, func(string) (string, error) { asked++; return "pass", nil })
	if err != nil {
		t.Fatalf("loading the sealed keys: got %v, want no error", err)
	}
	if asked != 3 {
		t.Errorf("the passphrase was asked for %d times, want 3", asked)
	}
	sameKeys(t, got, made)
	if list, err := os.ReadDir(dir); err != nil || len(list) != 3 {
		t.Errorf("got %v %v, want no error and 3 of them", list, err)
	}
}

func TestSealLeavesWhatIsNoKey(t *testing.T) {
	path := filepath.Join(t.TempDir(), "letter.txt")
	if err := os.WriteFile(path, []byte("dear all"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := Seal(path, "pass", quick); err == nil || !strings.Contains(err.Error(), "nothing was changed") {
		t.Errorf("got %v, want an error and %q in it", err, "nothing was changed")
	}
	if b, err := os.ReadFile(path); err != nil || string(b) != "dear all" {
		t.Errorf("got %q %v, want no error and \"dear all\"", b, err)
	}
}

func TestPassphraseFiles(t *testing.T) {
	dir := t.TempDir()
	file := func(name, text string, mode os.FileMode) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), mode); err != nil {
			t.Fatal(err)
		}
		return path
	}

	for _, c := range []struct {
		path, want string
		err        error
	}{
		{file("good", "with blanks \r\nand more", 0o600), "with blanks ", nil},
		{file("open", "secret", 0o640), "", ErrPermissions},
		{file("empty", "\n", 0o600), "", ErrPassphrase},
		{file("long", strings.Repeat("x", maxPassphrase+1), 0o600), "", ErrPassphrase},
		{filepath.Join(dir, "nothing"), "", fs.ErrNotExist},
	} {
		got, err := PassphraseFile(c.path)
		if got != c.want || !errors.Is(err, c.err) {
			t.Errorf("PassphraseFile(%q) = %q, %v, want %q, %v", c.path, got, err, c.want, c.err)
		}
	}

	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if _, err := w.WriteString("from a pipe\n"); err != nil {
		t.Fatal(err)
	}
	w.Close()
	if got, err := PassphraseFile(fmt.Sprintf("/dev/fd/%d", r.Fd())); err != nil || got != "from a pipe" {
		t.Errorf("the passphrase from a pipe: got %q, %v, want %q", got, err, "from a pipe")
	}
}

// FuzzSealedFile: whatever stands in an armoured file, opening it ends, and gives no more than a key's text.
func FuzzSealedFile(f *testing.F) {
	b, err := seal([]byte("[1,2]"), "pass", quick)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Add([]byte("age-encryption.org/v1\n-> scrypt AAAA 20\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		if text, err := unseal("x", b, say("pass"), quick); err == nil && sealed(b) && len(text) > maxFile {
			t.Errorf("got a text of %d bytes, want at most %d", len(text), maxFile)
		}
	})
}

func TestSealingALinkSealsItsTarget(t *testing.T) {
	target, link := filepath.Join(t.TempDir(), "key.json"), filepath.Join(t.TempDir(), "link.json")
	err := os.WriteFile(target, solanaText(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))), 0o600)
	if err := errors.Join(err, os.Symlink(target, link)); err != nil {
		t.Fatal(err)
	}

	if err := Seal(link, "pass", quick); err != nil {
		t.Fatal(err)
	}
	if b, err := os.ReadFile(target); err != nil || !sealed(b) {
		t.Errorf("the target: got %d bytes in clear, %v, want it sealed", len(b), err)
	}
}
