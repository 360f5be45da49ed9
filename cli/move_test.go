package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/move"
)

func TestANodeMovesInAFile(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	s.env = []string{"PARADOX_NETWORK=" + s.networkFile()}
	first, second, third := filepath.Join(s.home, "first"), filepath.Join(s.home, "second"), filepath.Join(s.home, "third")
	pass, file := filepath.Join(s.home, "pass"), filepath.Join(s.home, "node.move")
	if err := os.WriteFile(pass, []byte("some words\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.expect(2, "--home names another home", "move", "out", file, "--home", first, "--seal", pass, "-y")
	s.expect(0, "", "keys", "new", "--home", first)

	s.expect(0, "has the keys and the state", "move", "out", file, "--home", first, "--seal", pass, "-y")
	s.expect(1, "must never vote from here again", "resume", "--home", first)
	s.expect(0, "is silent until", "move", "in", file, "--home", second, "--passphrase-file", pass)
	s.expect(2, "two batches could be certified", "resume", "--home", second)
	s.expect(0, "votes again", "resume", "--home", second, "-y")
	s.expect(5, "take another home", "move", "in", file, "--home", second, "--passphrase-file", pass)
	if got, want := s.expect(0, "", "keys", "show", "--home", second), s.expect(0, "", "keys", "show", "--home", first); got != want {
		t.Errorf("the new home has the keys\n%swant\n%s", got, want)
	}

	// a shell into a container: one stream each way
	text := s.expect(0, "BEGIN AGE", "move", "out", "-", "--home", first, "--seal", pass, "-y")
	s.in = "other words\n" + text
	s.expect(2, "does not open it", "move", "in", "-", "--home", third)
	s.in = "some words\n" + text
	s.expect(0, "is silent until", "move", "in", "-", "--home", third)
	s.in = strings.ToLower(text)
	s.expect(2, "paradox move out", "move", "in", "-", "--home", filepath.Join(s.home, "fourth"))
}

func TestMoveOutRetiresNoNodeWhoseFileCannotBeWritten(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	s.env = []string{"PARADOX_NETWORK=" + s.networkFile()}
	must(t, os.WriteFile(filepath.Join(s.home, "pass"), []byte("some words\n"), 0o600))
	s.expect(exitOK, "", s.words("keys new --home ./old")...)

	const out = "move out %s --home ./old --seal ./pass --yes %s"

	s.expect(exitOK, `"volume_bytes":`, s.words(out, "./node.move", "--dry-run --json")...)
	s.expect(exitUsage, "delete it if an interrupted move", s.words(out, "./pass", "")...)

	err := leavingFlags{}.checkTarget(filepath.Join(s.home, "node.move"), move.Needs{File: 1 << 60})
	if err == nil || !strings.Contains(err.Error(), "--without-history") {
		t.Errorf("a file that is too large: got %v, want an error with the offer", err)
	}

	if halt, _, err := records.Silence(filepath.Join(s.home, "old", "data")); halt.Moved || err != nil {
		t.Errorf("got %+v, %v, want a node that votes", halt, err)
	}

	s.expect(exitOK, "The history stays behind", s.words(out, "./node.move", "--without-history")...)
	s.expect(exitOK, "The keys of",
		s.words("move in ./node.move --home ./new --passphrase-file ./pass --without-history")...)
}
