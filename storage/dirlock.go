package storage

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/filelock"
)

// dirLock holds the directory for one process. Where the system has no flock, only Badger's own lock on its directory holds.
type dirLock struct{ file *os.File }

func lockDir(dir string) (*dirLock, error) {
	path := filepath.Join(dir, lockName)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}

	if err := filelock.TryLock(f); err != nil {
		defer f.Close()
		if errors.Is(err, filelock.ErrHeld) {
			holder, _ := io.ReadAll(io.LimitReader(f, 32))
			return nil, fmt.Errorf("open %s: %w (process %s); stop it, or give this node a directory of its own", dir, ErrLocked, strings.TrimSpace(string(holder)))
		}
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}

	if err := f.Truncate(0); err == nil {
		_, _ = fmt.Fprintf(f, "%d\n", os.Getpid()) // for the error message of the next process; the volume may be full
	}

	return &dirLock{f}, nil
}

// Holder returns the number of the process that has last opened the store of a directory, or "" if it is not known.
func Holder(dir string) string {
	text, _ := bounded.ReadFile(filepath.Join(dir, lockName), 32)

	return strings.TrimSpace(string(text))
}

// release keeps the file: if it were removed, a third process could lock a new file while a second waits for this one.
func (l *dirLock) release() error { return filelock.Release(l.file) }

// awaitBadgersLock waits up to two seconds until nobody has Badger's own lock on the database in path. Badger closes
// that lock without unlocking it, so a child process that was forked meanwhile keeps it until its exec. Whatever else
// is wrong with path is left for Badger to report.
func awaitBadgersLock(path string) {
	const patience, pause = 2 * time.Second, 10 * time.Millisecond

	f, err := os.Open(path)
	if err != nil {
		return
	}

	for late := time.Now().Add(patience); errors.Is(filelock.TryLock(f), filelock.ErrHeld) && time.Now().Before(late); {
		time.Sleep(pause)
	}

	_ = filelock.Release(f) // closing it ends the lock in any case
}
