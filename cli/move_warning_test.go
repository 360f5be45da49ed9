package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
)

func TestEveryMoveOutWarnsOfTheEvents(t *testing.T) {
	t.Parallel()

	l := newLeaver(t)

	for i, args := range [][]string{
		{"-"}, {filepath.Join(l.home, "plain.move")}, {filepath.Join(l.home, "json.move"), "--json"},
	} {
		code, out, said := l.run(append([]string{"move", "out", "--home", l.old, "--seal", l.pass, "--yes"}, args...)...)
		if code != exitOK || !strings.Contains(said, moveWarning) || strings.Contains(out, moveWarning) {
			t.Errorf("%v: got exit %d and %q, want 0 and the warning on standard error only", args, code, said)
		}

		if i == 2 && !json.Valid([]byte(said)) {
			t.Errorf("with --json: got %q on standard error, want JSON", said)
		}
	}

	code, _, said := l.run("move", "out", "-", "--home", l.old, "--seal", l.pass, "--json")
	if code == exitOK || !json.Valid([]byte(said)) {
		t.Errorf("without --yes: got exit %d and %q, want the error alone", code, said)
	}
}
