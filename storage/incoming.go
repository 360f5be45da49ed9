package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// incomingPrefix begins the name of a directory, within a store's, that has a lock and an Incoming database.
const incomingPrefix = "incoming-"

// An Incoming is a store that is filled from a dump, to replace the database of a directory. It lies within that
// directory, so it needs no other volume. If its process is killed, the next Open or Receive deletes it.
type Incoming struct {
	*Store

	target string   // target is the directory whose database it replaces.
	work   string   // work has the store, and in the end the replaced database.
	claim  *dirLock // claim is the lock of work.
}

// Receive makes an empty Incoming for a directory, which may have others. The caller must call Discard.
func Receive(dir string, o Options) (*Incoming, error) {
	if err := prepareDir(dir); err != nil {
		return nil, explainOpenError(dir, err)
	}

	removeAbandoned(dir)

	work, err := os.MkdirTemp(dir, incomingPrefix)
	if err != nil {
		return nil, explainOpenError(dir, err)
	}

	claim, err := lockDir(work)
	if err != nil {
		return nil, errors.Join(explainOpenError(dir, err), os.RemoveAll(work))
	}

	in := &Incoming{target: dir, work: work, claim: claim}

	in.Store, err = Open(filepath.Join(work, "new"), o)
	if err == nil {
		err = in.commitSmall([]op{{key: schemaKey(thinnableName)}}) // The dump has it, unless its store is older.
	}

	if err != nil {
		return nil, errors.Join(err, in.Discard())
	}

	return in, nil
}

// removeAbandoned deletes the incoming databases of a directory whose processes have ended, and counts the others.
func removeAbandoned(dir string) (live int) {
	entries, _ := os.ReadDir(dir) // Opening the store reports that error.

	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), incomingPrefix) && errors.Is(Remove(filepath.Join(dir, entry.Name())), ErrLocked) {
			live++
		}
	}

	return live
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
// keep remain. If the process is killed meanwhile, the directory has one of the two databases, or none.
func (in *Incoming) Install(keep Keys) error {
	if err := in.takeOver(keep); err != nil {
		return err
	}

	if err := in.Close(); err != nil {
		return err
	}

	lock, err := lockDir(in.target)
	if err != nil {
		return explainOpenError(in.target, err)
	}

	path := filepath.Join(in.target, dbName)

	err = os.Rename(path, filepath.Join(in.work, "replaced"))
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		err = os.Rename(filepath.Join(in.dir, dbName), path)
	}

	return errors.Join(err, platform.SyncDir(in.target), lock.release())
}

// takeOver copies keys from the database that is to be replaced, if there is one.
func (in *Incoming) takeOver(keys Keys) (err error) {
	if _, err := os.Stat(filepath.Join(in.target, dbName)); errors.Is(err, fs.ErrNotExist) {
		return nil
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

// Discard deletes the store or, after Install, the database that it has replaced.
func (in *Incoming) Discard() error {
	if in.Store != nil {
		_ = in.Close() // Its content no longer matters.
	}

	err := errors.Join(in.claim.release(), os.RemoveAll(in.work))

	if info, unknown := os.Lstat(in.target); unknown == nil && info.IsDir() { // A link to another volume stays.
		_ = os.Remove(in.target) // It goes only if it is empty.
	}

	return err
}
