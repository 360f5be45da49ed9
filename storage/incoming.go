package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// An Incoming is a store that is filled from a dump, to replace the database of a directory. It lies on the volume of
// that database. If its process is killed, the next Open or Receive deletes it.
type Incoming struct {
	*Store
	workDir

	target string // target is the directory whose database it replaces.
}

// Receive makes an empty Incoming for a directory, which may have others. The caller must call Discard.
func Receive(dir string, o Options) (*Incoming, error) {
	if err := prepareDir(dir); err != nil {
		return nil, explainOpenError(dir, err)
	}

	removeAbandoned(dir)

	work, err := makeWorkDir(dir)
	if err != nil {
		return nil, explainOpenError(dir, err)
	}

	in := &Incoming{workDir: work, target: dir}

	in.Store, err = Open(work.content(), o)
	if err == nil {
		err = in.commitSmall([]op{{key: schemaKey(thinnableName)}}) // The dump has it, unless its store is older.
	}

	if err != nil {
		return nil, errors.Join(err, in.Discard())
	}

	return in, nil
}

// HasRivals reports whether another Incoming for the same directory is open.
func (in *Incoming) HasRivals() bool { return removeAbandoned(in.target) > 1 }

// Load stores a record of a dump. It returns ErrDiskFull if the volume cannot take it.
func (in *Incoming) Load(record []byte) error {
	ops, err := parseDumpRecord(record)
	if err != nil {
		return err
	}

	for _, o := range ops {
		if len(o.value) > in.MaxValue() {
			return fmt.Errorf("%w: a value has %d MB, and a volume this small takes %d MB",
				ErrDiskFull, len(o.value)>>20, in.MaxValue()>>20)
		}
	}

	if err := in.acquireWrite(); err != nil {
		return err
	}
	defer in.users.Done()

	return in.commitEach(ops)
}

// Install closes the store, and puts its database in the place of the directory's. Of that database only the keys in
// keep remain. If the process is killed meanwhile, the directory has one of the two databases.
func (in *Incoming) Install(keep Keys) error {
	if err := in.takeOver(keep); err != nil {
		return err
	}

	if err := in.Close(); err != nil {
		return err
	}

	lock, err := lockStore(in.target)
	if err != nil {
		return explainOpenError(in.target, err)
	}

	return errors.Join(replaceDatabase(filepath.Join(in.target, dbName), filepath.Join(in.dir, dbName)), lock.release())
}

// takeOver copies keys from the database that is to be replaced, if there is one.
func (in *Incoming) takeOver(keys Keys) (err error) {
	path := filepath.Join(in.target, dbName)
	if files, err := databaseFiles(path); err != nil || (len(files) == 0 && !isBeingReplaced(path)) {
		return err
	}

	old, err := Open(in.target, Options{})
	if err != nil {
		return err
	}

	defer func() { err = errors.Join(err, old.Close()) }()

	moment, err := old.Snapshot()
	if err != nil {
		return err
	}
	defer moment.Close()

	return moment.Dump(keys, nil, in.Load)
}

// Discard deletes the store, unless Install has put it in place.
func (in *Incoming) Discard() error {
	if in.Store != nil {
		_ = in.Close() // Its content no longer matters.
	}

	err := in.remove()

	if info, unknown := os.Lstat(in.target); unknown == nil && info.IsDir() { // A link to another volume stays.
		_ = os.Remove(in.target) // It goes only if it is empty.
	}

	return err
}
