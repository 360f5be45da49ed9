package cli

import (
	"archive/zip"
	"crypto/sha256"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/keys"
)

// releasedHome unpacks a home that a release has written, and gives it keys and a passphrase file.
func releasedHome(t *testing.T, name string) string {
	t.Helper()
	packed, err := zip.OpenReader(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()

	home := filepath.Join(t.TempDir(), "home")
	if err := os.Mkdir(home, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(home, packed); err != nil {
		t.Fatal(err)
	}
	if _, err := keys.Create(filepath.Join(home, "keys")); err != nil {
		t.Fatal(err)
	}

	for name, text := range map[string]string{
		"config.toml": "[api]\nlisten = \"127.0.0.1:0\"\n[p2p]\npublic = false\n[clock]\nntp = []\n",
		"passphrase":  "a passphrase that is long enough\n",
	} {
		if err := os.WriteFile(filepath.Join(home, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return home
}

// editFile replaces a text that the file must have.
func editFile(t *testing.T, path, old, with string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), old) {
		t.Fatalf("%s: want a file with %q, got error %v", path, old, err)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(string(text), old, with, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
}

// staysUntouched runs commands, and fails if they add, remove or change a file below dir.
func staysUntouched(t *testing.T, dir string, commands func()) {
	t.Helper()
	hashes := func() map[string][sha256.Size]byte {
		files := map[string][sha256.Size]byte{}
		err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			var data []byte
			if err == nil && !d.IsDir() {
				data, err = os.ReadFile(path)
			}

			files[path] = sha256.Sum256(data)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return files
	}

	before := hashes()
	commands()
	if after := hashes(); !maps.Equal(before, after) {
		t.Errorf("want %s unchanged with its %d entries, got %d entries or other contents", dir, len(before), len(after))
	}
}

// everyCommandRefuses runs all commands that open the database of a home.
func everyCommandRefuses(t *testing.T, home, says string) {
	t.Helper()
	s, passphrase := newShell(t), filepath.Join(home, "passphrase")
	out := filepath.Join(s.home, "out")
	refuse := func(code int, args ...string) {
		t.Helper()
		staysUntouched(t, home, func() { s.expect(code, says, append(args, "--home", home)...) })
	}

	refuse(exitUsage, "run")
	refuse(exitUsage, "run", "--init")
	refuse(exitUsage, "resume")
	refuse(exitUsage, "snapshot", "export", out)
	refuse(exitUsage, "snapshot", "import", passphrase)
	refuse(exitUsage, "move", "out", out, "--yes", "--seal", passphrase)
	refuse(exitUnhealthy, "doctor")

	// These commands are for a home without keys.
	if err := os.RemoveAll(filepath.Join(home, "keys")); err != nil {
		t.Fatal(err)
	}
	refuse(exitUsage, "run", "--init")
	refuse(exitUsage, "keys", "new")
	refuse(exitUsage, "move", "in", passphrase)
	refuse(exitUsage, "init", "--network", filepath.Join(home, "network.json"))
}

func TestAHomeOfAReleaseRefusesAnotherNetwork(t *testing.T) {
	for _, name := range []string{"5306189/settled.zip", "5306189/no-height.zip"} {
		t.Run(name, func(t *testing.T) {
			home := releasedHome(t, name)
			editFile(t, filepath.Join(home, "network.json"), "testnet-local", "renamed")
			everyCommandRefuses(t, home, "belongs to another network")
		})
	}
}

func TestAHomeOfAReleaseOpensWithItsNetworkAtOtherAddresses(t *testing.T) {
	s, home := newShell(t), releasedHome(t, "5306189/settled.zip")
	editFile(t, filepath.Join(home, "network.json"), "http://127.0.0.1:", "http://localhost:")
	s.expect(exitOK, "bytes", "snapshot", "export", filepath.Join(s.home, "out"), "--home", home)

	home = releasedHome(t, "5306189/no-height.zip")
	s.expect(exitFailed, "no height is settled", "snapshot", "export", filepath.Join(s.home, "none"), "--home", home)
}

func TestAVersion1HomeIsLeftToItsRelease(t *testing.T) {
	const says = "only commit f02a454"
	t.Run("with its file", func(t *testing.T) {
		everyCommandRefuses(t, releasedHome(t, "f02a454/home.zip"), says)
	})

	t.Run("with a file edited to version 2", func(t *testing.T) {
		home := releasedHome(t, "f02a454/home.zip")
		editFile(t, filepath.Join(home, "network.json"), `"version": 1,`, `"version": 2, "gap": 2,`)
		everyCommandRefuses(t, home, says)
	})

	t.Run("without a file", func(t *testing.T) {
		home := releasedHome(t, "f02a454/home.zip")
		if err := os.Remove(filepath.Join(home, "network.json")); err != nil {
			t.Fatal(err)
		}
		staysUntouched(t, home, func() { newShell(t).expect(exitUsage, says, "resume", "--home", home) })
	})

	t.Run("of a testnet", func(t *testing.T) {
		s := newShell(t)
		if err := os.WriteFile(filepath.Join(s.home, "testnet.json"), []byte(`{"version": 1}`), 0o600); err != nil {
			t.Fatal(err)
		}
		staysUntouched(t, s.home, func() {
			s.expect(exitUsage, says, "testnet", "up", "--home", s.home)
			s.expect(exitUsage, says, "testnet", "chain", "--home", s.home)
		})
	})
}
