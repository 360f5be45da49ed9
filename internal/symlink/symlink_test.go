package symlink

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

func TestOnlyALinkWithoutATargetIsAnError(t *testing.T) {
	needs.Unix(t)
	t.Chdir(t.TempDir())

	err := errors.Join(os.Mkdir("dir", 0o700), os.Symlink("dir", "good"), os.Symlink("gone", "bad"),
		os.Symlink("bad", "indirect"))
	if err != nil {
		t.Fatal(err)
	}

	for path, want := range map[string]error{
		"": nil, "dir": nil, "new/deeper": nil, "good": nil, "good/new": nil,
		"bad": ErrDangling, "bad/": ErrDangling, "bad/new/deeper": ErrDangling, "indirect": ErrDangling,
	} {
		if got := Check(filepath.FromSlash(path)); !errors.Is(got, want) || errors.Is(got, fs.ErrNotExist) {
			t.Errorf("%q: got %v, want %v", path, got, want)
		}
	}
}
