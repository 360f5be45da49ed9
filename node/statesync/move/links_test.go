//go:build unix

package move

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
)

// link makes a path of a home a link to another volume, and returns the target. It moves there what the path has.
func link(t *testing.T, home *config.Config, name string) string {
	t.Helper()

	path := filepath.Join(home.Home, name)
	target := filepath.Join(t.TempDir(), "elsewhere")

	if err := os.Rename(path, target); !errors.Is(err, fs.ErrNotExist) {
		sure(0, err)
	}

	sure(0, os.MkdirAll(filepath.Dir(path), 0o700))
	sure(0, os.Symlink(target, path))

	return target
}

func TestAMoveFollowsTheLinksOfBothHomes(t *testing.T) {
	for _, name := range []string{"data", "data/db", "keys", "webhook", "webhook.missed"} {
		t.Run(name, func(t *testing.T) {
			old, f := oldHome(t, 1<<19)
			if name != "webhook.missed" {
				link(t, old, name)
			}

			if got := sure(Measure(old)).File; got < 1<<18 {
				t.Errorf("got a size of %d, want that of the history", got)
			}

			var file bytes.Buffer

			sure(0, Out(t.Context(), old, f, quickSealing, &file))

			home := newHome(t)
			target := link(t, home, name)

			if name == "webhook" || name == "webhook.missed" {
				sure(0, os.WriteFile(target, []byte("1 2\n"), 0o600))
			} else {
				sure(0, os.Mkdir(target, 0o700))
			}

			_, _, err := new(Options).In(home, f, &file, words)
			sure(0, err)
			wantArrived(t, home, true)

			if got, err := os.Readlink(filepath.Join(home.Home, name)); got != target {
				t.Errorf("got the link %q, %v, want %q", got, err, target)
			}

			if got, _ := os.ReadFile(filepath.Join(home.Home, "webhook.missed")); len(got) > 0 {
				t.Errorf("got the missed heights %q, want none, as in the old home", got)
			}
		})
	}
}

func TestALinkWithoutATargetStopsAMove(t *testing.T) {
	file, f := fileOfHome(t, 0)

	for _, name := range []string{"data", "data/db", "data/DUTIES", "data/MOVED-FROM", "keys", "webhook", "catalogues"} {
		old, _ := oldHome(t, 0)
		home := newHome(t)
		targets := []string{link(t, old, name), link(t, home, name)}
		_ = os.Rename(targets[0], targets[0]+".away") // The old home has no catalogues.

		_, _, errIn := new(Options).In(home, f, bytes.NewReader(file), words)
		for i, err := range []error{Out(t.Context(), old, f, quickSealing, new(bytes.Buffer)), errIn} {
			if _, missing := os.Lstat(targets[i]); !errors.Is(err, symlink.ErrDangling) || missing == nil {
				t.Errorf("%s: got %v and a target: %t, want a refusal and none", name, err, missing == nil)
			}
		}

		_ = os.Rename(targets[0]+".away", targets[0])

		if halt, _, err := records.Silence(old.DataDir()); halt.Moved || err != nil {
			t.Errorf("%s: got %+v, %v, want a node that votes", name, halt, err)
		}
	}
}
