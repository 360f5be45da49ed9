package keys

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/symlink"
)

// stagedSuffix names the directory, beside the key directory, of new keys that no node has used yet.
const stagedSuffix = ".new"

// lockSuffix names the file, beside the key directory, that a process locks while it puts keys there.
const lockSuffix = ".lock"

// Install is Create for a home. It calls prepare with the new keys, and they appear in dir in one step
// when it has succeeded. After a failure or a crash, the next call goes on with the same keys if
// prepare may have seen them, so prepare must be repeatable.
//
// A dir that cannot be replaced, such as a mount point or a symbolic link, is filled before prepare.
func Install(dir string, prepare func(*Keys) error) (k *Keys, err error) {
	if !vacate(dir) {
		if k, err = Create(dir); err != nil {
			return nil, err
		}
		return k, prepare(k)
	}

	err = exclusively(dir, func() error {
		staged := filepath.Clean(dir) + stagedSuffix
		if k, err = stage(staged); err != nil {
			return err
		}
		if err := prepare(k); err != nil {
			return err
		}
		return publish(staged, dir)
	})
	return k, err
}

// Unfinished reports whether an Install has begun in dir, and has not put keys there.
func Unfinished(dir string) bool {
	_, err := os.Lstat(filepath.Clean(dir) + stagedSuffix)
	return err == nil && refuseKeys(dir) == nil
}

// vacate removes dir if it is an empty directory, and reports whether its name is free.
func vacate(dir string) bool {
	info, err := os.Lstat(dir)
	return errors.Is(err, fs.ErrNotExist) || err == nil && info.IsDir() && os.Remove(dir) == nil
}

// refuseKeys returns ErrExists if dir is not empty, and another error if it is a link without a target.
func refuseKeys(dir string) error {
	if entries, err := os.ReadDir(dir); err == nil && len(entries) > 0 {
		return fmt.Errorf("%s: %w; a key that has voted must not be replaced: take another home", dir, ErrExists)
	}
	return symlink.Check(dir)
}

// exclusively calls fill if dir is empty, and keeps other processes from filling it meanwhile.
func exclusively(dir string, fill func() error) (err error) {
	path := filepath.Clean(dir) + lockSuffix
	if err := symlink.Check(dir, path); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("making the directory: %w", err)
	}
	lock, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, filelock.Release(lock))
		if refuseKeys(dir) != nil { // From now on, every holder of any such file is refused.
			_ = os.Remove(path) // An empty file that stays does no harm.
		}
	}()

	if err := filelock.TryLock(lock); err != nil {
		return fmt.Errorf("%s: %w, which is putting keys into this home", path, err)
	}
	if err := refuseKeys(dir); err != nil {
		return err
	}
	return fill()
}

// stage returns the keys in a staging directory. It makes new ones unless all three are complete.
func stage(staged string) (*Keys, error) {
	k, err := Load(staged, nil)
	if errors.Is(err, ErrMissing) || errors.Is(err, ErrDamaged) {
		if err := os.RemoveAll(staged); err != nil {
			return nil, err
		}
		k, err = Create(staged)
	}
	if err != nil {
		return nil, err
	}
	return k, errors.Join(platform.SyncDir(staged), platform.SyncDir(filepath.Dir(staged)))
}

// publish makes a complete directory of keys the key directory, durably.
func publish(staged, dir string) error {
	if err := platform.SyncDir(staged); err != nil {
		return err
	}
	_ = os.Remove(dir) // Some systems do not rename over an empty directory. If it is not empty, the next step fails.
	if err := platform.Rename(staged, dir); err != nil {
		return err
	}
	return platform.SyncDir(filepath.Dir(staged))
}
