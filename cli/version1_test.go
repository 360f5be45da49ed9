package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// version1File is a network file of f02a454, and version1Hash the hash which that release prints for it.
const (
	version1File = "testdata/f02a454/network.json"
	version1Hash = "9ZPZx62VC9QDHzsN5EvT2etUf1JFAURvnvh2dStHhPtN"
)

func TestAVersion1FileIsShownAndVerified(t *testing.T) {
	s := newShell(t)
	for _, says := range []string{version1Hash, "after 3000 slots", "only commit f02a454"} {
		s.expect(exitOK, says, "network", "show", version1File)
	}
	s.expect(exitOK, "only commit f02a454", "network", "verify", version1File, "--hash", version1Hash)
	s.expect(exitOK, "has signed it", "network", "verify", "../network/testdata/version1-signed.json", "--signed")
	s.expect(exitUsage, "only commit f02a454", "network", "sign", "../network/testdata/version1-draft.json", "--yes")
}

func TestVersion1ProofsAreVerified(t *testing.T) {
	s := newShell(t)
	verify := func(code int, says, file string, more ...string) {
		t.Helper()
		s.expect(code, says, append([]string{"receipt", "verify", file, "--network", version1File}, more...)...)
	}
	verify(exitOK, "the committee accepted this intent in height 4", "testdata/f02a454/receipt.json")
	verify(exitOK, "memo: rent", "testdata/f02a454/intent.json")
	verify(exitUnhealthy, "the batch is whole: 4 intents", "testdata/f02a454/batch.car") // it has no certificate
	verify(exitUsage, "only commit f02a454", "testdata/f02a454/receipt.json", "--rpc", "http://127.0.0.1:1")

	if err := os.CopyFS(s.home, os.DirFS("testdata/f02a454")); err != nil {
		t.Fatal(err)
	}
	forged := filepath.Join(s.home, "receipt.json")
	editFile(t, forged, `"index":0`, `"index":1`)
	verify(exitUnhealthy, "does not hold", forged)
}

// created runs network create and returns the file that it has written.
func (s *shell) created(says string, args ...string) *network.File {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), "new.json")
	s.expect(exitOK, says, slices.Concat([]string{"network", "create", "--out", path}, args)...)
	f, _, err := readDraft(path)
	if err != nil {
		s.t.Fatal(err)
	}
	return f
}

func TestAVersion1FileIsNoTemplate(t *testing.T) {
	s := newShell(t)
	s.expect(exitUsage, "give the parameters as flags", "network", "create", "--from", version1File,
		"--program-id", intent.Key{1}.String(), "-o", filepath.Join(s.home, "x"))
}
