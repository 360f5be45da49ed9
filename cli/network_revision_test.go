package cli

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/program"
)

func TestVerifyNamesWhatTheProgramLacks(t *testing.T) {
	const first = "91eb2e2c10202c4a483e8ac9fee6236ea863447f40a77fe1a156d0980356aaab"
	released, err := intent.ParseHex(first)
	must(t, err)

	for name, c := range map[string]struct {
		code        intent.Hash
		gap         string
		locks, busy bool
	}{
		"revision 1":        {released, "2", true, false},
		"revision 1, gap 1": {released, "1", true, true},
		"revision 2, gap 1": {program.Hash(), "1", false, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShell(t)
			path := filepath.Join(s.home, "net.json")
			args := s.createArgs(path)
			args[slices.Index(args, "--code-hash")+1], args[slices.Index(args, "--gap")+1] = c.code.String(), c.gap
			s.expect(exitOK, "founds cli-test", args...)

			text := s.expect(exitOK, "well formed", "network", "verify", path)
			lines := map[string]bool{"pins revision 1": c.locks, "lock the vault": c.locks, "busy in every slot": c.busy}
			for line, want := range lines {
				if got := strings.Contains(text, line); got != want {
					t.Errorf("%q in the output: got %t, want %t\n%s", line, got, want, text)
				}
			}

			var out struct {
				Lacks []string `json:"program_lacks"`
			}
			must(t, json.Unmarshal([]byte(s.expect(exitOK, "", "network", "verify", path, "--json")), &out))
			if got, want := len(out.Lacks), strings.Count(text, "\n  - "); got != want || got > 0 != c.locks {
				t.Errorf("got %d lacks in JSON and %d in the text, want as many, and none on revision 2", got, want)
			}
		})
	}
}
