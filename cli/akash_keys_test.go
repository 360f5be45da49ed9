package cli

import (
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
)

// answerShells returns a provider's handler whose commands print text and succeed.
func answerShells(t *testing.T, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			t.Error(err)
			return
		}
		defer conn.Close()

		text := text
		if strings.Contains(r.URL.RawQuery, "--dry-run") {
			text = `{"file_bytes":1000}`
		} else {
			_, _, _ = conn.ReadMessage() // The passphrase.
		}
		for _, frame := range []string{"d" + text, `f{"exit_code":0}`} {
			_ = conn.WriteMessage(websocket.BinaryMessage, []byte(frame)) // A failure fails the client.
		}
	}
}

func TestAkashChecksTheFileThatItReceives(t *testing.T) {
	t.Parallel()

	l := newLeaver(t)
	backup, errBackup := os.ReadFile(l.backup)
	moved, errMoved := os.ReadFile(l.moved)
	other := filepath.Join(l.home, "other")
	must(t, errors.Join(errBackup, errMoved, os.WriteFile(other, []byte("other words\n"), 0o600)))
	withoutALine := func(b []byte) string {
		lines := strings.SplitAfter(string(b), "\n")
		return strings.Join(lines[:6], "") + strings.Join(lines[7:], "")
	}
	withoutEnd := string(moved[:len(moved)-9])

	s, server := tenant(t)
	s.expect(exitOK, "runs", deployArgs("--yes")...)

	for name, c := range map[string]struct {
		command, text, pass string
		whole               bool
	}{
		"a backup":           {"backup", string(backup), l.pass, true},
		"a damaged backup":   {"backup", withoutALine(backup), l.pass, false},
		"another passphrase": {"backup", string(backup), other, false},
		"a move":             {"move out --yes", string(moved), l.pass, true},
		"only the keys":      {"move out --yes", string(backup), l.pass, false},
		"damaged keys":       {"move out --yes", withoutALine(moved), l.pass, false},
		"a cut vote log":     {"move out --yes", string(moved[:len(backup)+25]), l.pass, false},
		"a cut end":          {"move out --yes", string(moved[:len(moved)-3]), l.pass, false},
		"no end":             {"move out --yes", withoutEnd, l.pass, false},
	} {
		server.Provider.Config.Handler = answerShells(t, c.text)

		file := filepath.Join(s.home, name)
		code, out, said := s.run(append(strings.Fields("akash "+c.command), file, "--seal", c.pass)...)

		_, err := os.Stat(file)
		if c.whole && (code != exitOK || err != nil) {
			t.Errorf("%s: got exit %d, %v, want the file: %s", name, code, err, said)
		}
		if !c.whole && (code == exitOK || !errors.Is(err, fs.ErrNotExist) || !strings.Contains(said, "keep the lease")) {
			t.Errorf("%s: got exit %d, %v, %q, want a failure, no file and advice", name, code, err, out+said)
		}
	}
}
