// Package atomicfile replaces small files in one step, so that a crash or a loss of power leaves the old content or the new one, whole.
//
// Unlike natefinch/atomic, it also syncs the directory, so that a loss of power cannot undo a write.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// maxUpdate bounds a file that Update reads.
const maxUpdate = 16 << 20

// linkedSuffix names the temporary file beside a link's target, where a ".new" file could be somebody else's.
const linkedSuffix = ".paradox-new"

// Write replaces a file's content durably. Writers of the same file must not overlap; Update keeps them apart.
//
// A symbolic link stays, and its target changes, but keeps its mode and owner. A missing target is an error.
func Write(path string, data []byte, mode fs.FileMode) error {
	if !symlink.Is(path) {
		return write(path, path+".new", data, mode, nil)
	}

	path, like, err := target(path)
	if err != nil {
		return err
	}
	return write(path, path+linkedSuffix, data, like.Mode().Perm(), like)
}

// Clear removes a file, if it exists. A symbolic link stays, and its target becomes empty.
func Clear(path string) error {
	if symlink.Is(path) {
		return Write(path, nil, 0)
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// write is Write by way of the file beside. If like is not nil, the file gets its owner, and mode
// whatever the umask is.
func write(path, beside string, data []byte, mode fs.FileMode, like fs.FileInfo) error {
	err := writeSynced(beside, data, mode, like)
	if err == nil {
		err = explainMount(path, platform.Rename(beside, path))
	}
	if err != nil {
		if rest := os.Remove(beside); !errors.Is(rest, fs.ErrNotExist) {
			err = errors.Join(err, rest)
		}
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// explainMount explains the error of a rename onto a mount point, such as a single file that a container was given.
func explainMount(path string, err error) error {
	if !errors.Is(err, syscall.EBUSY) {
		return err
	}

	return usererr.Remedy(fmt.Errorf("%s is a mount, so it cannot be replaced: %w", path, syscall.EBUSY),
		"mount its directory instead, or change the original file outside the container and restart the container")
}

// Update replaces a file's content by what change makes of it, and nothing if change fails. change
// gets nil for a file that is not there. While another process updates the file, the error is
// filelock.ErrHeld.
//
// A symbolic link stays, and its target changes. The file keeps its mode and, where the process
// can arrange that, its owner. A new file gets mode and the owner of its directory.
func Update(path string, mode fs.FileMode, change func(old []byte) ([]byte, error)) error {
	suffix := ".new"
	if symlink.Is(path) {
		suffix = linkedSuffix
	}

	path, like, err := target(path)
	if err != nil {
		return err
	}
	if !like.IsDir() {
		mode = like.Mode().Perm()
	}

	lock, err := openLock(path+".lock", like)
	if err != nil {
		return err
	}
	defer filelock.Release(lock) //nolint:errcheck // the file has no content
	if err := filelock.TryLock(lock); err != nil {
		return fmt.Errorf("%s: %w; try again", path, err)
	}

	old, err := bounded.ReadFile(path, maxUpdate)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	data, err := change(old)
	if err != nil {
		return err
	}
	return write(path, path+suffix, data, mode, like)
}

// target returns the file behind any symbolic link, and what describes it, or its directory if it
// is not there yet.
func target(path string) (string, fs.FileInfo, error) {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		info, err = os.Stat(filepath.Dir(path))
	case err == nil && info.Mode()&fs.ModeSymlink != 0:
		if path, err = symlink.Follow(path); err == nil {
			info, err = os.Stat(path)
		}
		if err == nil && !info.Mode().IsRegular() {
			err = fmt.Errorf("a link leads to %s, which is not a regular file", path)
		}
	}
	return path, info, err
}

// openLock opens a lock file. A new one gets the owner of like.
func openLock(path string, like fs.FileInfo) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return os.OpenFile(path, os.O_RDWR, 0)
	}
	if err == nil {
		giveTo(f, like)
	}
	return f, err
}

// createNew opens a new file. It never opens a link that someone left in its place.
func createNew(path string, mode fs.FileMode) (*os.File, error) {
	const flags = os.O_CREATE | os.O_EXCL | os.O_WRONLY

	if f, err := os.OpenFile(path, flags, mode); err == nil {
		return f, nil
	}

	if info, err := os.Lstat(path); err == nil && !info.IsDir() {
		_ = os.Remove(path) // If it stays, the next step fails.
	}

	return os.OpenFile(path, flags, mode)
}

// writeSynced makes a new file.
func writeSynced(path string, data []byte, mode fs.FileMode, like fs.FileInfo) error {
	f, err := createNew(path, mode)
	if err != nil {
		return err
	}

	if like != nil {
		giveTo(f, like)
		_ = f.Chmod(mode) // Some file systems have no modes.
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}

// SyncDir makes a rename in a directory durable.
func SyncDir(dir string) error { return platform.SyncDir(dir) }
