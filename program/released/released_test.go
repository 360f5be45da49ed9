package released

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// row matches a build in the table, and captures its SHA-256.
var row = regexp.MustCompile(`^[1-9]\d* +([0-9a-f]{64}) +1\.\d+\.\d+ +[0-9a-f]{40}\n$`)

func hashOf(t *testing.T, file string) [32]byte {
	t.Helper()

	code, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	return sha256.Sum256(code)
}

// New networks get vault.so, so it must be a released build: the last one.
func TestTheTableListsTheCommittedBuildsInOrder(t *testing.T) {
	var got []string
	for line := range strings.Lines(table) {
		if build := row.FindStringSubmatch(line); build != nil {
			got = append(got, build[1])
		} else if !strings.HasPrefix(line, "#") {
			t.Errorf("got the line %q, want a revision, a SHA-256, a version of Rust and a commit", line)
		}
	}

	earlier, err := filepath.Glob("*.so")
	if err != nil {
		t.Fatal(err)
	}

	var want []string
	for _, file := range append(earlier, "../vault.so") {
		want = append(want, fmt.Sprintf("%x", hashOf(t, file)))
	}

	if !slices.Equal(got, want) {
		t.Errorf("got the builds %v, want those of %v and then vault.so: %v", got, earlier, want)
	}
}

func TestRevision(t *testing.T) {
	for file, want := range map[string]uint8{"vault-1.so": 1, "../vault.so": 2, "../relay.so": 0} {
		if got := Revision(hashOf(t, file)); got != want {
			t.Errorf("%s: got revision %d, want %d", file, got, want)
		}
	}
}
