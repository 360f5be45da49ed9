// Package dirindex finds the files of a directory by tags, without listing that directory. docs/spec/outbox-index.md
// has the design.
//
// The index is a cache. It counts only while the directory has the times that its seal names, and any program that
// adds, replaces or removes a file changes those. Otherwise it is built again from the files.
package dirindex

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
)

// Active is the tag of the few files that each process reads. The seal lists them, so that a name can leave it.
const Active = "active"

// Open is the tag of the files that only some processes read, and that may be many. It has a bucket of its own, from
// which [Index.Untag] takes names.
const Open = "open"

// minWaste is the number of removed files that are never a reason to build an index again.
const minWaste = 1024

// An Entry describes a file. Its tags have no white space, and neither has its name if it is added by a change.
type Entry struct {
	Name string
	Tags []string
	// Written orders the names of a tag when the index is built.
	Written time.Time
}

// An Index is the index of one directory. Its methods are safe for concurrent use. The processes that call
// [Index.Change] must exclude each other, while [Index.Find] needs no lock.
type Index struct {
	dir string
	// describe returns the entry of a file, which has no tags if the file is not to be found.
	describe func(name string) Entry

	mu sync.Mutex
	// seal is nil while the index is outdated.
	seal *seal
	// buckets has the buckets that have been read. If isInMemory is set, it has all.
	buckets map[int]bucket
	// isInMemory reports whether the index could not be stored. It then relies on the lock of its writers.
	isInMemory bool
	// changes is the number of running changes, during which the directory does not have the seal's times.
	changes int
	// batches is the number of running calls of [Index.Batch].
	batches int
}

// New returns the index of a directory. It reads nothing yet.
func New(dir string, describe func(name string) Entry) *Index {
	return &Index{dir: dir, describe: describe}
}

// Find returns the names of the files that have a tag, the newest last. It can also return files that have lost the
// tag, or that are gone.
func (x *Index) Find(tag string) ([]string, error) {
	x.mu.Lock()
	defer x.mu.Unlock()

	x.check()

	if x.seal == nil || (tag != Active && !x.readBucket(bucketOf(tag))) {
		if err := x.build(); err != nil {
			return nil, err
		}
	}

	if tag == Active {
		return slices.Sorted(maps.Keys(x.seal.active)), nil
	}

	return strings.Fields(strings.Join(x.buckets[bucketOf(tag)][tag], " ")), nil
}

// Change runs a task that changes the directory. It can create or replace the files that are added, remove those that
// are removed, and change any file that has no tags.
func (x *Index) Change(task func() error, added []Entry, removed ...string) error {
	x.mu.Lock()
	x.check()
	x.changes++
	x.mu.Unlock()

	err := task()

	x.mu.Lock()
	defer x.mu.Unlock()

	x.changes--

	if x.seal == nil {
		return err
	}

	if err == nil {
		x.forget(removed)
	}

	x.add(added) // Even a task that has failed may have written.

	if isWasteful := x.seal.Removed > minWaste+x.seal.Added/2; isWasteful {
		x.seal = nil
	} else if x.batches == 0 {
		x.store()
	}

	return err
}

// Batch runs a task that makes many calls of [Index.Change], and stores the index once for all of them. Until then, the
// changed directory breaks the seal.
func (x *Index) Batch(task func()) {
	x.mu.Lock()
	x.batches++
	x.mu.Unlock()

	defer func() {
		x.mu.Lock()
		defer x.mu.Unlock()

		x.batches--
		x.store()
	}()

	task()
}

// Tag gives files further tags without a change of the directory. Like [Index.Change], it needs the lock of the
// writers. Once it has returned, no valid seal lacks those tags.
func (x *Index) Tag(entries []Entry) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.check(); x.seal == nil {
		return
	}

	x.add(entries)

	// The old seal must break even if the new one comes later, or cannot be written.
	if !x.isInMemory {
		_, _ = writeStamp(x.dir) // A directory that takes no stamp has no seal.
	}

	x.store()
}

// store writes what is only in memory, unless a running change will do that.
func (x *Index) store() {
	if x.seal != nil && x.seal.isAhead && x.changes == 0 && !x.isInMemory && x.reseal() != nil {
		x.seal = nil
	}
}

// Untag takes the tag [Open] from some files. Like [Index.Change], it needs the lock of the writers.
func (x *Index) Untag(names map[string]bool) {
	x.mu.Lock()
	defer x.mu.Unlock()

	x.check()

	if x.seal == nil || len(names) == 0 || !x.readBucket(openBucket) {
		return // The next lookup builds the index.
	}

	open := strings.Fields(strings.Join(x.buckets[openBucket][Open], " "))
	x.buckets[openBucket] = bucket{Open: slices.DeleteFunc(open, func(name string) bool { return names[name] })}

	if !x.isInMemory && (x.writeBucket(openBucket) != nil || (x.changes == 0 && x.reseal() != nil)) {
		x.seal = nil
	}
}

// check notices the changes of other programs.
func (x *Index) check() {
	if x.seal != nil && (x.changes > 0 || x.seal.isAhead || x.isInMemory) {
		return
	}

	if now := readStamp(x.dir); x.seal == nil || x.seal.Stamp != now {
		x.seal = x.readSeal(now)
		x.buckets = map[int]bucket{}
		x.isInMemory = false
	}
}

func (x *Index) forget(names []string) {
	for _, name := range names {
		if x.seal.active[name] {
			delete(x.seal.active, name)
		} else {
			x.seal.Removed++
		}
	}
}

func (x *Index) add(entries []Entry) {
	x.seal.isAhead = true

	for _, e := range entries {
		x.seal.Added++

		for _, tag := range e.Tags {
			if tag == Active {
				x.seal.active[e.Name] = true
			} else {
				x.appendLine(tag, e.Name)
			}
		}
	}
}

// build reads all files. It stamps the directory first, so that a change during the listing breaks the new seal.
func (x *Index) build() error {
	x.seal = nil
	stamp, unsealable := x.firstStamp()

	entries, err := x.describeAll()
	if err != nil {
		return err
	}

	x.seal = &seal{Stamp: stamp, Added: uint64(len(entries)), active: map[string]bool{}}
	x.buckets = map[int]bucket{}

	for _, e := range entries {
		for _, tag := range e.Tags {
			if tag == Active {
				x.seal.active[e.Name] = true
				continue
			}

			if x.buckets[bucketOf(tag)] == nil {
				x.buckets[bucketOf(tag)] = bucket{}
			}

			x.buckets[bucketOf(tag)].add(tag, e.Name)
		}
	}

	x.isInMemory = unsealable != nil || x.writeBuckets() != nil || x.writeSeal() != nil

	return nil //nolint:nilerr // An index that cannot be stored serves from memory.
}

func (x *Index) describeAll() ([]Entry, error) {
	files, err := os.ReadDir(x.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	var entries []Entry

	for _, f := range files {
		e := x.describe(f.Name())
		if strings.ContainsFunc(e.Name, unicode.IsSpace) && len(e.Tags) > 0 { // It would not fit into a line.
			e.Tags = []string{Active}
		}

		if len(e.Tags) > 0 {
			entries = append(entries, e)
		}
	}

	slices.SortFunc(entries, func(a, b Entry) int {
		return cmp.Or(a.Written.Compare(b.Written), strings.Compare(a.Name, b.Name))
	})

	return entries, nil
}

func (x *Index) path(name string) string { return filepath.Join(x.dir, "index", name) }
