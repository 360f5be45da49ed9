package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/symlink"
)

// A store's directory and its database's directory can each be a link, to a place that has other programs' files too.
// So the store never renames or removes those directories, and deletes only files that it knows by their names.

// A new database replaces the old one file by file. It waits in the database's directory under the first of these
// names while the old files are deleted, and under the second while its own files move out. Whoever locks the store
// completes that, so a kill leaves one of the two databases.
const (
	replacingName = "paradox-replacing"
	unpackingName = "paradox-unpacking"
)

// asideName is the directory, in the database's, to which SetAside moves a database.
const asideName = "paradox-undone"

// databaseFile matches the names of all files that Badger and the store make in a database's directory.
var databaseFile = regexp.MustCompile(`^(\d{6,}\.(sst|vlog(\.flushed)?)|\d{5,}\.mem(\.flushed)?|` +
	`[^=]+=[^=]*\.vital(\.mem)?|MANIFEST(-REWRITE|\.last\.flushed(\.new)?)?|` +
	`(REWRITE-)?KEYREGISTRY|DISCARD|LOCK|` + probeName + `)$`)

// databaseFiles returns the names of a database's own files. A directory that does not exist has none.
func databaseFiles(path string) (names []string, err error) {
	entries, err := os.ReadDir(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the files of the database: %w", err)
	}

	for _, entry := range entries {
		if !entry.IsDir() && databaseFile.MatchString(entry.Name()) {
			names = append(names, entry.Name())
		}
	}

	return names, nil
}

// eachDatabaseFile calls do for a database's own files, until it fails.
func eachDatabaseFile(path string, do func(name string) error) error {
	names, err := databaseFiles(path)
	for _, name := range names {
		if err == nil {
			err = do(name)
		}
	}

	return err
}

func removeDatabaseFiles(path string) error {
	return eachDatabaseFile(path, func(name string) error { return os.Remove(filepath.Join(path, name)) })
}

// checkLinks returns an error if a part of a store is a link whose target is missing.
func checkLinks(dir string) error {
	return symlink.Check(filepath.Join(dir, dbName), filepath.Join(dir, lockName))
}

// lockStore locks the directory of a store, and completes an interrupted replacement of its database.
func lockStore(dir string) (*dirLock, error) {
	if err := checkLinks(dir); err != nil {
		return nil, err
	}

	lock, err := lockDir(dir)
	if err != nil {
		return nil, err
	}

	if err := completeReplacement(filepath.Join(dir, dbName)); err != nil {
		return nil, errors.Join(fmt.Errorf("replace the database: %w", err), lock.release())
	}

	return lock, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)

	return err == nil
}

// isBeingReplaced reports whether a database's directory may have the files of two databases.
func isBeingReplaced(path string) bool {
	return exists(filepath.Join(path, replacingName)) || exists(filepath.Join(path, unpackingName))
}

// replaceDatabase gives a locked store's database the files of a directory on the same volume, instead of its own.
func replaceDatabase(path, with string) error {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return err
	}

	if err := renameDurably(with, filepath.Join(path, replacingName)); err != nil {
		return err
	}

	return errors.Join(platform.SyncDir(filepath.Dir(path)), completeReplacement(path))
}

func completeReplacement(path string) error {
	replacing := filepath.Join(path, replacingName)
	unpacking := filepath.Join(path, unpackingName)

	if exists(replacing) {
		if err := errors.Join(removeDatabaseFiles(path), platform.SyncDir(path)); err != nil {
			return err
		}

		if err := renameDurably(replacing, unpacking); err != nil {
			return err
		}
	}

	if !exists(unpacking) {
		return nil
	}

	err := eachDatabaseFile(unpacking, func(name string) error {
		return os.Rename(filepath.Join(unpacking, name), filepath.Join(path, name))
	})
	if err := errors.Join(err, platform.SyncDir(path)); err != nil {
		return err
	}

	return errors.Join(os.RemoveAll(unpacking), platform.SyncDir(path))
}

func renameDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}

	return platform.SyncDir(filepath.Dir(to))
}

// IsLinked reports whether the directory of a store, or that of its database, is a link.
func IsLinked(dir string) bool { return symlink.Is(dir) || symlink.Is(filepath.Join(dir, dbName)) }

// SetAside empties the database of a store, and returns the directory on the same volume that now has its files. That
// replaces the files of an earlier call.
func SetAside(dir string) (aside string, err error) {
	lock, err := lockStore(dir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, lock.release()) }()

	path := filepath.Join(dir, dbName)
	aside = filepath.Join(path, asideName)

	if err := errors.Join(os.MkdirAll(aside, 0o700), removeDatabaseFiles(aside)); err != nil {
		return "", err
	}

	err = eachDatabaseFile(path, func(name string) error {
		return os.Link(filepath.Join(path, name), filepath.Join(aside, name))
	})
	if err := errors.Join(err, platform.SyncDir(aside)); err != nil {
		return "", err
	}

	if err := os.Mkdir(filepath.Join(path, replacingName), 0o700); err != nil {
		return "", err
	}

	return aside, errors.Join(platform.SyncDir(path), completeReplacement(path))
}

// workPrefix begins the name of a workDir.
const workPrefix = "incoming-"

// workName matches the name of a workDir.
var workName = regexp.MustCompile(`^` + workPrefix + `\d+$`)

// A workDir is a locked temporary directory on the volume of a store's database. If its process is killed, the next
// Open or Receive deletes it.
type workDir struct {
	work  string   // work is its path.
	claim *dirLock // claim is its lock.
}

func makeWorkDir(dir string) (workDir, error) {
	if path := filepath.Join(dir, dbName); symlink.Is(path) || isOnOtherVolume(path, dir) {
		dir = path
	}

	work, err := os.MkdirTemp(dir, workPrefix)
	if err != nil {
		return workDir{}, err
	}

	claim, err := lockDir(work)
	if err != nil {
		return workDir{}, errors.Join(err, os.RemoveAll(work))
	}

	return workDir{work: work, claim: claim}, nil
}

// content returns the directory that the owner of a workDir fills.
func (w workDir) content() string { return filepath.Join(w.work, "new") }

func (w workDir) remove() error { return errors.Join(w.claim.release(), os.RemoveAll(w.work)) }

// removeAbandoned deletes the workDirs of a store whose processes have ended, and counts the others.
func removeAbandoned(dir string) (live int) {
	for _, parent := range []string{dir, filepath.Join(dir, dbName)} {
		entries, _ := os.ReadDir(parent) // Opening the store reports that error.

		for _, entry := range entries {
			path := filepath.Join(parent, entry.Name())
			if entry.IsDir() && isWorkDir(path) && errors.Is(Remove(path), ErrLocked) {
				live++
			}
		}
	}

	return live
}

// isWorkDir reports whether a directory has the name of a workDir, and nothing in it that one cannot have.
func isWorkDir(path string) bool {
	if !workName.MatchString(filepath.Base(path)) {
		return false
	}

	entries, err := os.ReadDir(path)

	return err == nil && !slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return e.Name() != lockName && e.Name() != "new" && e.Name() != "replaced" // Releases up to 0.11.0 made the last.
	})
}
