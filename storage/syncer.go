package storage

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// logFlusher flushes what the commits leave: new files, and logs that were full and replaced since the last flush and
// whose tables are not yet written. Each commit has flushed the logs that are being written. Flushing an unchanged file
// also waits for the disk, so each file is flushed once, and most flushes touch none. Its flushes must not overlap.
//
// The first flush of a log also leaves an empty file beside it, named like the log and flushedMark. An empty log with a mark has lost what was
// acknowledged, unless Badger was deleting it (finishDeletions). One without a mark was being created when a crash came, so nothing was in it.
type logFlusher struct {
	active  func() error // active fails unless the commits so far have reached the disk.
	dir     string
	readDir func(name string) ([]os.DirEntry, error)
	sync    func(name string) error
	closed  map[string]bool // logs that existed at the last flush; true: they get no more writes, and are flushed
	listed  time.Time       // the directory's time of modification before closed was read from it
}

func newLogFlusher(d *database, dir string) *logFlusher {
	l := &logFlusher{active: d.flushes.logErr, dir: dir, readDir: os.ReadDir, sync: syncFile}
	if d.barriers != nil { // They flush each log and its name, so only the marks are left to do.
		l.active = func() error { return errors.Join(d.flushes.logErr(), d.barriers.drain()) }
		l.sync = func(string) error { return nil }
	}
	return l
}

// flushedMark ends the name of a log's mark. Badger ignores such files.
const flushedMark = ".flushed"

func (l *logFlusher) flush() error {
	if err := l.active(); err != nil {
		return fmt.Errorf("flush the database: %w", err)
	}

	info, err := os.Stat(l.dir)
	if err != nil {
		return fmt.Errorf("list the logs: %w", err)
	}
	if info.ModTime().Equal(l.listed) && l.sameLogs() {
		return nil // the usual case; listing thousands of tables would take longer than the flush
	}

	if err := l.flushOthers(); err != nil {
		return err
	}
	l.listed = info.ModTime()
	return nil
}

// sameLogs reports whether the logs that were being written at the last flush are still there, and have no successors. The directory's time alone is
// too coarse to tell.
func (l *logFlusher) sameLogs() bool {
	for name, closed := range l.closed {
		if closed {
			continue
		}
		digits, kind, _ := strings.Cut(filepath.Base(name), ".")
		number, err := strconv.Atoi(digits)
		_, next := os.Stat(filepath.Join(l.dir, fmt.Sprintf("%0*d.%s", len(digits), number+1, kind)))
		if _, own := os.Stat(name); err != nil || own != nil || !errors.Is(next, fs.ErrNotExist) {
			return false
		}
	}
	return len(l.closed) > 0
}

// flushOthers flushes the logs that were created or replaced since the last flush.
func (l *logFlusher) flushOthers() error {
	files, err := l.readDir(l.dir) // a glob would take a directory that it cannot read for an empty one
	if err != nil {
		return fmt.Errorf("list the logs: %w", err)
	}
	closed, created := map[string]bool{}, false
	for _, kind := range []string{".mem", ".vlog"} {
		var names []string
		for _, f := range files {
			if filepath.Ext(f.Name()) == kind && databaseFile.MatchString(f.Name()) &&
				!strings.HasSuffix(f.Name(), waitingSuffix) {
				names = append(names, filepath.Join(l.dir, f.Name()))
			}
		}

		newest := slices.MaxFunc(append(names, ""), byNumber)
		for _, name := range names {
			was, known := l.closed[name]
			closed[name], created = name != newest, created || !known
			if known && was == closed[name] {
				continue
			}
			setReadAhead(name, closed[name]) // a full value log is only read
			if err := l.flushLog(name, !known); err != nil {
				return err
			}
		}
	}

	if created {
		if err := errors.Join(removeStaleMarks(l.dir), l.sync(l.dir)); err != nil {
			return err
		}
	}
	l.closed = closed
	return nil
}

// flushLog flushes a log, and marks it if this is its first flush.
func (l *logFlusher) flushLog(name string, first bool) error {
	if err := l.sync(name); err != nil || !first {
		return err
	}
	if err := os.WriteFile(name+flushedMark, nil, 0o600); err != nil && !isShortage(err) { // the log itself is safe
		return fmt.Errorf("mark a flushed log: %w", err)
	}
	return nil
}

// removeStaleMarks removes the marks of logs that are gone. Badger uses their numbers again after a restart.
func removeStaleMarks(dir string) error {
	marks, err := endingWith(dir, flushedMark)
	if err != nil {
		return fmt.Errorf("list the marks of logs: %w", err)
	}
	for _, mark := range marks {
		if filepath.Base(mark) == lastManifestName {
			continue
		}
		if _, err := os.Stat(strings.TrimSuffix(mark, flushedMark)); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := os.Remove(mark); err != nil {
			return fmt.Errorf("remove the mark of a log that is gone: %w", err)
		}
	}
	return nil
}

// unmarkWriteAheadLogs comes before Badger opens or closes, when it may empty and remove even the newest of them. The next flush marks those that stay.
func unmarkWriteAheadLogs(dir string) error {
	marks, err := endingWith(dir, ".mem"+flushedMark)
	if err != nil || len(marks) == 0 {
		return err
	}
	for _, mark := range marks {
		if err := os.Remove(mark); err != nil {
			return fmt.Errorf("remove the mark of a log: %w", err)
		}
	}
	return syncFile(dir)
}

// endingWith returns the paths of a database's own files whose names have a suffix.
func endingWith(dir, suffix string) ([]string, error) {
	names, err := databaseFiles(dir)
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasSuffix(name, suffix) })
	for i, name := range names {
		names[i] = filepath.Join(dir, name)
	}
	return names, err
}

// byNumber orders logs by age. Badger numbers them, with leading zeros as long as they fit.
func byNumber(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }

// syncFile flushes a file or directory. One that no longer exists has been replaced by a flushed table.
func syncFile(name string) error {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return platform.SyncDir(name)
	}

	f, err := platform.OpenShared(name, os.O_RDWR) // Windows flushes only what is open for writing.
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("flush %s: %w", name, err)
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("flush %s: %w", name, err)
	}
	return nil
}
