package storage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/table"

	"github.com/phantom-paradox/paradox/internal/plural"
)

// keyRegistryText follows an initialisation vector in Badger's key registry, which without keys has nothing else.
const (
	keyRegistryText = "Hello Badger"
	keyRegistrySize = 16 + len(keyRegistryText)
)

// A flaw is damage to a file that does not keep the store from opening.
type flaw struct {
	file, problem string
	fix           func(path string) error
}

func (f flaw) String() string { return f.file + " " + f.problem }

// An examination checks the files of a database that Badger does not have open. It changes none until repair is
// called. Badger itself panics on some damage, and takes other damage for the result of a crash and deletes data.
type examination struct {
	dir   string
	flaws []flaw
	// unlisted is set if there are tables that Badger would delete.
	unlisted bool
}

// examine checks all files of a database but the entries of its older value logs, which are checked when they are
// read. The error for damage that cannot be repaired wraps ErrCorrupted, and names the file.
func examine(ctx context.Context, dir string) (*examination, error) {
	e := &examination{dir: dir}

	replayedFrom, err := e.writeAheadLogs()
	if err == nil {
		err = e.recoverableTables(ctx, replayedFrom)
	}
	if err == nil {
		err = e.valueLogs()
	}
	if err != nil {
		return nil, err
	}

	data, err := os.ReadFile(filepath.Join(dir, badger.KeyRegistryFileName))
	if err == nil && (len(data) != keyRegistrySize || !strings.HasSuffix(string(data), keyRegistryText)) {
		e.note(badger.KeyRegistryFileName, "is damaged, and holds no data", os.Remove)
	}
	return e, nil
}

func (e *examination) note(file, problem string, fix func(path string) error) {
	e.flaws = append(e.flaws, flaw{file, problem, fix})
}

// repair fixes the flaws, and reports each.
func (e *examination) repair(report func(problem string)) error {
	for _, f := range e.flaws {
		if err := f.fix(filepath.Join(e.dir, f.file)); err != nil {
			return fmt.Errorf("%s, and cannot be repaired: %w", f, err)
		}

		report(f.String())
	}

	if len(e.flaws) == 0 {
		return nil
	}
	return syncFile(e.dir)
}

// check checks one file, and notes its flipped bits.
func (e *examination) check(name string, check func(*checkedFile) error) error {
	flipped, err := checkFile(filepath.Join(e.dir, name), check)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %s is missing", ErrCorrupted, name)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	if len(flipped) > 0 {
		e.note(name, "has "+plural.Count(len(flipped), "flipped bit")+", which costs no data", func(path string) error {
			return editFile(path, func(file *os.File) error { return flipBits(file, flipped) })
		})
	}
	return nil
}

// numbered returns the numbers of the files whose names end with a suffix, in ascending order.
func numbered(dir, suffix string) (numbers []uint64, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list the files of the database: %w", err)
	}

	for _, f := range files {
		digits, ok := strings.CutSuffix(f.Name(), suffix)
		if number, err := strconv.ParseUint(digits, 10, 32); ok && err == nil {
			numbers = append(numbers, number)
		}
	}

	slices.Sort(numbers)
	return numbers, nil
}

// writeAheadLogName returns the name of the write-ahead log with a number.
func writeAheadLogName(number uint64) string { return fmt.Sprintf("%05d.mem", number) }

// writeAheadLogs checks the logs that a crash has left, and returns the version of their first entry, or 0.
func (e *examination) writeAheadLogs() (replayedFrom uint64, err error) {
	logs, err := numbered(e.dir, ".mem")
	if err != nil {
		return 0, err
	}

	for i, number := range slices.Backward(logs) {
		name := writeAheadLogName(number)
		if isUnused(filepath.Join(e.dir, name), i < len(logs)-1) {
			continue
		}

		err := e.check(name, func(f *checkedFile) error {
			if f.size < logHeader {
				return fmt.Errorf("%w: the log has lost its writes", ErrCorrupted)
			}

			first, err := checkWriteAheadLog(f)
			if first != 0 {
				replayedFrom = first
			}
			return err
		})
		if err != nil {
			return 0, err
		}
	}
	return replayedFrom, nil
}

// listedTables reads which tables belong to the database. Badger makes the manifest before any log or table, and
// without it would take the database for a new one.
func (e *examination) listedTables(manifest string) (listed map[uint64]bool, err error) {
	used := false

	for _, name := range []string{".sst", ".mem", ".vlog"} {
		files, err := numbered(e.dir, name)
		if err != nil {
			return nil, err
		}

		used = used || len(files) > 0
	}

	if _, err := os.Stat(filepath.Join(e.dir, manifest)); !used && errors.Is(err, fs.ErrNotExist) {
		return map[uint64]bool{}, nil
	}

	err = e.check(manifest, func(f *checkedFile) (err error) {
		listed, err = readManifest(f)
		return err
	})
	return listed, err
}

// table checks a table, and returns the newest version of its keys.
func (e *examination) table(number uint64) (version uint64, err error) {
	err = e.check(table.IDToFilename(number), func(f *checkedFile) (err error) {
		version, err = checkTable(f)
		return err
	})
	return version, err
}

// recoverableTables checks the tables. If a loss of power has interrupted a change of the manifest, it checks those
// that the change would have replaced.
func (e *examination) recoverableTables(ctx context.Context, replayedFrom uint64) error {
	earlier := examination{dir: e.dir, flaws: slices.Clone(e.flaws)}
	last := filepath.Join(e.dir, lastManifestName)

	damage := e.tables(ctx, badger.ManifestFilename, replayedFrom)
	if _, err := os.Stat(last); err != nil || !errors.Is(damage, ErrCorrupted) {
		return damage
	}
	if earlier.tables(ctx, lastManifestName, replayedFrom) != nil {
		return damage
	}

	*e = earlier
	e.note(badger.ManifestFilename, "has an unfinished change, which costs no data", func(path string) error {
		return copyManifest(last, path)
	})
	return nil
}

// tables checks the manifest and its tables.
//
// Badger deletes other tables, since a crash leaves them. But then they are copies, or their keys are still in a
// write-ahead log. If neither is true, the manifest has lost its end.
func (e *examination) tables(ctx context.Context, manifest string, replayedFrom uint64) error {
	listed, err := e.listedTables(manifest)
	if err != nil {
		return err
	}

	var last, newest uint64

	for _, last = range slices.Sorted(maps.Keys(listed)) {
		version, err := e.table(last)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}

		newest = max(newest, version)
	}

	all, err := numbered(e.dir, ".sst")

	for _, number := range all {
		if listed[number] {
			continue
		}

		e.unlisted = true

		version, _ := (&examination{dir: e.dir}).table(number) // one that is half written has none
		if number > last && version > newest && (replayedFrom == 0 || replayedFrom > version) {
			return fmt.Errorf("%w: %s is cut short, and does not list %s", ErrCorrupted, badger.ManifestFilename,
				table.IDToFilename(number))
		}
	}
	return err
}

// valueLogs checks the headers of the value logs, the entries of the newest, and the counts of their dead bytes.
func (e *examination) valueLogs() error {
	logs, err := numbered(e.dir, ".vlog")
	if err != nil {
		return err
	}

	marked, err := numbered(e.dir, ".vlog"+flushedMark)
	if err != nil {
		return err
	}

	writeAhead, err := numbered(e.dir, ".mem")
	if err != nil {
		return err
	}

	newest := slices.Max(slices.Concat(logs, marked, []uint64{0}))
	if newest == 0 {
		return nil
	}
	if !slices.Contains(logs, newest) { // Badger would use its number again, and old pointers would find new values.
		e.note(valueLogName(newest), "is missing", writeLogHeader)
	}

	for _, number := range logs {
		if isUnused(filepath.Join(e.dir, valueLogName(number)), len(writeAhead) > 0 && number < newest) {
			continue
		}
		if err := e.valueLog(number, number == newest); err != nil {
			return err
		}
	}

	if _, ok := readDiscards(e.dir, newest); !ok {
		e.note(discardName, "is damaged or missing, and holds no data", func(string) error {
			return resetDiscards(e.dir, logs)
		})
	}
	return nil
}

func (e *examination) valueLog(number uint64, newest bool) error {
	name := valueLogName(number)

	err := e.check(name, func(f *checkedFile) error {
		if f.size < logHeader {
			e.note(name, "has lost its values", writeLogHeader)
		} else if _, err := expectBytes(f, noKeyID)(); err != nil {
			e.note(name, "has a damaged header", writeLogHeader)
		}
		return nil
	})
	if err != nil || !newest {
		return err
	}
	return e.valueLogHoles(number)
}

// valueLogHoles notes the holes of a value log.
func (e *examination) valueLogHoles(number uint64) error {
	name := valueLogName(number)

	return e.check(name, func(f *checkedFile) error {
		holes, err := findHoles(f)
		if len(holes) > 0 {
			e.note(name, "is damaged in "+plural.Count(len(holes), "place"), func(path string) error {
				return editFile(path, func(file *os.File) error { return bridge(file, holes) })
			})
		}
		return err
	})
}

func writeLogHeader(path string) error {
	return editFile(path, func(file *os.File) error {
		_, err := file.WriteAt(make([]byte, logHeader), 0)
		return err
	})
}
