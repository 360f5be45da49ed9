package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/node/records"
)

// A leaver is a shell with the files of a node that has moved out.
type leaver struct {
	*shell
	network, old, pass, backup, moved string
}

func newLeaver(t *testing.T) leaver {
	t.Helper()
	s := newShell(t)
	at := func(name string) string { return filepath.Join(s.home, name) }
	l := leaver{s, s.networkFile(), at("old"), at("pass"), at("backup"), at("node.move")}
	s.env = []string{"PARADOX_NETWORK=" + l.network}

	must(t, os.WriteFile(l.pass, []byte("some words\n"), 0o600))
	s.expect(exitOK, "", "keys", "new", "--home", l.old)
	text := s.expect(exitOK, "", "keys", "backup", "--home", l.old, "--seal", l.pass)
	must(t, os.WriteFile(l.backup, []byte(text), 0o600))
	s.expect(exitOK, "", "move", "out", l.moved, "--home", l.old, "--seal", l.pass, "--yes")
	return l
}

func TestKeysWithoutAVoteLogDoNotInheritAWaiver(t *testing.T) {
	l := newLeaver(t)
	for _, command := range [][]string{{"keys", "restore"}, {"move", "in"}} {
		home := filepath.Join(l.home, command[0])
		l.expect(exitOK, "", "move", "in", l.moved, "--home", home, "--passphrase-file", l.pass)
		must(t, os.RemoveAll(filepath.Join(home, "keys"))) // It was killed before its last step.

		l.expect(exitOK, "", append(command, l.backup, "--home", home, "--passphrase-file", l.pass)...)
		_, loss, err := records.Silence(filepath.Join(home, "data"))
		if err != nil || loss.Reason == "" || loss.Waiver != records.NoWaiver {
			t.Errorf("%s: got the loss %+v, %v, want one without a waiver", command, loss, err)
		}
	}
}
