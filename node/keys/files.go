package keys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"syscall"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// private returns an error if users other than the owner can access a path.
// Windows has no permission bits, and its access lists are set by write but not checked.
func private(path string, want fs.FileMode) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err := symlink.Check(path); err != nil {
			return err
		}
		return usererr.Remedy(fmt.Errorf("%s: %w", path, ErrMissing),
			"restore it from your backup, or make a home with new keys: paradox init --home DIR --network FILE")
	}
	if err != nil {
		return err
	}
	if info.IsDir() && want&0o100 == 0 {
		return &fs.PathError{Op: "read", Path: path, Err: syscall.EISDIR}
	}
	if mode := info.Mode().Perm(); mode&0o077 != 0 && runtime.GOOS != "windows" {
		return fmt.Errorf("%s: %w (%#o); run: chmod %#o %s", path, ErrPermissions, mode, want, path)
	}
	return nil
}

func read(path string) ([]byte, error) {
	if err := private(path, 0o600); err != nil {
		return nil, err
	}
	return bounded.ReadFile(path, maxFile)
}

// write makes the file and syncs it: a key that is used before it is on disk is lost with the power.
func write(path string, b []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s: %w", path, ErrExists)
	}
	if err != nil {
		return err
	}
	if err = platform.Restrict(path); err == nil {
		_, err = f.Write(b)
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}
