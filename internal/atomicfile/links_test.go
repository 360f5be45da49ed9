//go:build unix

package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/symlink"
)

func changes() map[string]func(path string) error {
	return map[string]func(string) error{
		"written": func(path string) error { return Write(path, []byte("written"), 0o600) },
		"updated": func(path string) error {
			return Update(path, 0o600, func([]byte) ([]byte, error) { return []byte("updated"), nil })
		},
		"": Clear,
	}
}

func TestALinkStaysAndItsTargetChanges(t *testing.T) {
	for want, change := range changes() {
		link := filepath.Join(t.TempDir(), "link")
		file := filepath.Join(t.TempDir(), "file")

		err := errors.Join(os.WriteFile(file, []byte("old"), 0o600), os.Chmod(file, 0o640),
			os.WriteFile(file+".new", []byte("a draft"), 0o600), os.Symlink(file, link), change(link))
		if err != nil {
			t.Fatal(err)
		}

		for path, want := range map[string]string{file: want, file + ".new": "a draft"} {
			if got, err := os.ReadFile(path); err != nil || string(got) != want {
				t.Errorf("%s: got %q, %v, want %q", path, got, err, want)
			}
		}

		if info, err := os.Stat(file); err != nil || info.Mode() != 0o640 || !symlink.Is(link) {
			t.Errorf("%q: got %v, %v, want the link, and the target's mode", want, info, err)
		}
	}
}

func TestOnlyAnExistingFileIsWrittenThroughALink(t *testing.T) {
	for name, change := range changes() {
		link := filepath.Join(t.TempDir(), "link")
		target := filepath.Join(t.TempDir(), "target")

		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}

		if err := change(link); !errors.Is(err, symlink.ErrDangling) {
			t.Errorf("%q: got %v, want %v", name, err, symlink.ErrDangling)
		}

		if err := os.Mkdir(target, 0o700); err != nil {
			t.Fatalf("%q: got %v, want a target that is still missing", name, err)
		}

		if err := change(link); err == nil || !symlink.Is(link) {
			t.Errorf("%q with a directory: got %v, want an error, and the link", name, err)
		}
	}
}
