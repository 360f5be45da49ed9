//go:build unix

package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestUpdateKeepsLinkModeAndOwner(t *testing.T) {
	dir := t.TempDir()
	link, file, other := filepath.Join(dir, "link"), filepath.Join(dir, "file"), filepath.Join(dir, "other")
	owner := os.Getuid()
	if owner == 0 { // Only root can give files away.
		owner = 65532
	}
	err := errors.Join(os.WriteFile(file, []byte("old"), 0o600), os.Chmod(file, 0o660), os.Chown(file, owner, -1),
		os.Symlink("file", link), os.WriteFile(other, []byte("other"), 0o600), os.Symlink("other", file+".new"))
	if err != nil {
		t.Fatal(err)
	}

	if err := Update(link, 0o600, func(old []byte) ([]byte, error) { return append(old, '!'), nil }); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{link: "old!", file: "old!", other: "other"} {
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", path, got, err, want)
		}
	}

	for path, mode := range map[string]os.FileMode{file: 0o660, file + ".lock": 0o600} {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if uid := int(info.Sys().(*syscall.Stat_t).Uid); uid != owner || info.Mode() != mode {
			t.Errorf("%s: got owner %d and mode %v, want %d and %v", path, uid, info.Mode(), owner, mode)
		}
	}
}
