package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/badger/v4"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/storage/internal/compaction"
)

const (
	// flushFailureLife is how long a failed flush counts. Badger tries again after a second, and reports no success.
	flushFailureLife = 2 * time.Second
	// maxLogWait bounds the wait for a new write-ahead log, which holds up reads too.
	maxLogWait = time.Minute
	// probeName is the name of a file that shows whether a new one can be made.
	probeName = "PARADOX-PROBE"
)

// A flushWatch learns when Badger cannot turn a full memtable into a table. Badger only logs that and tries again, and
// soon all writes and reads would wait. So the store refuses writes meanwhile. It also learns when a commit cannot
// flush a log.
type flushWatch struct {
	dir    string
	db     atomic.Pointer[badger.DB] // db is nil while Badger opens.
	latest atomic.Pointer[flushFailure]
	log    atomic.Pointer[error] // log is the first error of a log's flush.
}

type flushFailure struct {
	err error // err wraps ErrFailed if it is final, and otherwise ErrDiskFull.
	at  time.Time
}

// failed takes the error of a flush.
func (w *flushWatch) failed(cause error) {
	if errors.Is(w.err(), ErrFailed) {
		return
	}

	if db := w.db.Load(); db != nil && !strings.HasPrefix(cause.Error(), tableNotCreated) {
		err := fmt.Errorf("%w (%w)", ErrFailed, errors.Join(cause, compaction.CloseManifest(db)))
		w.latest.Store(&flushFailure{err: err})

		return
	}

	w.latest.Store(&flushFailure{err: cannotGrow(cause), at: time.Now()})
}

// logFailed takes the error of a log's flush. It stays, because the system may have dropped what it could not write,
// and reports that only once.
func (w *flushWatch) logFailed(cause error) { w.log.CompareAndSwap(nil, &cause) }

// logErr returns the first error of a log's flush.
func (w *flushWatch) logErr() error {
	if cause := w.log.Load(); cause != nil {
		return *cause
	}

	return nil
}

// err returns an error while flushes fail.
func (w *flushWatch) err() error {
	if f := w.latest.Load(); f != nil && (errors.Is(f.err, ErrFailed) || time.Since(f.at) < flushFailureLife) {
		return f.err
	}

	return nil
}

// awaitNewLog waits until a file can be made. Badger makes a write-ahead log next, and ends the process if it cannot.
// A measurement does not show every cause, such as a quota.
func (w *flushWatch) awaitNewLog() {
	probe := filepath.Join(w.dir, probeName)

	for late := time.Now().Add(maxLogWait); time.Now().Before(late); time.Sleep(roomPoll) {
		err := os.WriteFile(probe, nil, 0o600)
		if !isShortage(err) {
			break
		}

		if !errors.Is(w.err(), ErrFailed) {
			w.latest.Store(&flushFailure{err: cannotGrow(err), at: time.Now()})
		}
	}

	_ = os.Remove(probe) // If it stays, it is empty, and the next call takes it.
}

// cannotGrow returns the error of a database that cannot make a file now. Its owner pauses as for a full disk.
func cannotGrow(cause error) error {
	return usererr.Mark(ErrDiskFull,
		fmt.Errorf("the database cannot write a new file, and nothing that was acknowledged is lost: %w", cause))
}

// obstacle returns an error while the database must get no writes, whatever its volume has free. It wraps ErrFailed if
// only a restart helps. A nil receiver has none.
func (d *database) obstacle() error {
	if d == nil {
		return nil
	}

	var err error
	if d.compactor != nil {
		err = d.compactor.Obstacle()
	}

	switch flushing := d.flushes.err(); {
	case errors.Is(err, compaction.ErrManifest):
		return fmt.Errorf("%w (%w)", ErrFailed, err)
	case flushing != nil || err == nil:
		return flushing
	default:
		return cannotGrow(err)
	}
}
