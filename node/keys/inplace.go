package keys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// fillInPlace writes key files, by their names, to an empty directory that cannot be replaced, such as a link's target
// or a mount point. No key touches another volume. If it is interrupted, Restored completes it.
func fillInPlace(dir string, all map[string]string) (*Keys, error) {
	if err := os.Chmod(dir, 0o700); err != nil {
		return nil, fmt.Errorf("closing the directory to other users: %w", err)
	}

	err := writeMissing(dir, all)

	var k *Keys
	if err == nil {
		k, err = Load(dir, nil)
	}

	if err != nil {
		for _, name := range files() {
			_ = os.Remove(filepath.Join(dir, name)) // It may not have been written.
		}

		return nil, fmt.Errorf("the backup: %w", err)
	}

	return k, nil
}

// writeMissing durably writes the key files that a directory lacks, or that a kill has left empty.
func writeMissing(dir string, all map[string]string) error {
	for _, name := range files() {
		path := filepath.Join(dir, name)

		info, err := os.Lstat(path)
		if err == nil && info.Mode().IsRegular() && info.Size() == 0 {
			err = errors.Join(os.Remove(path), write(path, []byte(all[name])))
		} else if errors.Is(err, fs.ErrNotExist) {
			err = write(path, []byte(all[name]))
		}

		if err != nil {
			return err
		}
	}

	return platform.SyncDir(dir)
}

// AreArriving reports whether a restore has begun to fill a directory in place, and a key is still missing.
func AreArriving(dir string) bool {
	return exists(filepath.Clean(dir)+lockSuffix) && slices.ContainsFunc(files(), func(name string) bool {
		info, err := os.Stat(filepath.Join(dir, name))

		return err != nil || info.Size() == 0
	})
}
