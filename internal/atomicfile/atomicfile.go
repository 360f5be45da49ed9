// Package atomicfile replaces small files in one step, so that a crash or a loss of power leaves the old content or the new one, whole.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/phantom-paradox/paradox/internal/filelock"
)

// Write replaces a file's content durably. Writers of the same file must not overlap; Update keeps them apart.
func Write(path string, data []byte, mode fs.FileMode) error {
	beside := path + ".new"
	err := writeSynced(beside, data, mode)
	if err == nil {
		err = os.Rename(beside, path)
	}
	if err != nil {
		if rest := os.Remove(beside); !errors.Is(rest, fs.ErrNotExist) {
			err = errors.Join(err, rest)
		}
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// Update replaces a file's content by what change makes of it, and nothing if change fails. change gets nil for a file that is not there. While
// another process updates the file, the error is filelock.ErrHeld.
func Update(path string, mode fs.FileMode, change func(old []byte) ([]byte, error)) error {
	lock, err := os.OpenFile(path+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := filelock.TryLock(lock); err != nil {
		return fmt.Errorf("%s: %w; try again", path, err)
	}

	old, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	data, err := change(old)
	if err != nil {
		return err
	}
	return Write(path, data, mode)
}

func writeSynced(path string, data []byte, mode fs.FileMode) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, mode)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}

// SyncDir makes a rename in a directory durable. Windows cannot sync directories.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
