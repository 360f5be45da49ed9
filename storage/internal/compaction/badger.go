package compaction

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"reflect"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/badger/v4/skl"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
	"github.com/dgraph-io/ristretto/v2/z"
)

// Badger has no interface for changing its levels. This file has all that the package uses of its private parts, from
// db.go, levels.go, level_handler.go, manifest.go, memtable.go, txn.go and value.go. Compare them before you change
// badgerVersion.
const (
	badgerModule  = "github.com/dgraph-io/badger/v4"
	badgerVersion = "v4.9.6"

	// isDeletion and isPointer are bits of an entry's Meta. The store sets no others that matter to a merge, and
	// no expiry.
	isDeletion byte = 1 << 0
	isPointer  byte = 1 << 1
)

// CheckVersion returns an error unless the program has the version of Badger that this package knows. A program that
// imports Paradox can have another.
func CheckVersion() error {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}

	return checkModules(info.Deps)
}

func checkModules(modules []*debug.Module) error {
	for _, m := range modules {
		if m.Replace != nil && m.Replace.Path == m.Path {
			m = m.Replace
		}

		if m.Path == badgerModule && m.Version != badgerVersion {
			return fmt.Errorf("this program has Badger %s, whose database Paradox cannot compact safely; "+
				"build it after: go mod edit -replace %s=%[2]s@%s", m.Version, badgerModule, badgerVersion)
		}
	}

	return nil
}

//go:linkname addChanges github.com/dgraph-io/badger/v4.(*manifestFile).addChanges
func addChanges(manifest unsafe.Pointer, changes []*pb.ManifestChange, opt badger.Options) error

// A tree is the levels of an open database. Only one goroutine at a time may change it.
type tree struct {
	db *badger.DB
	// write fills the file of a new table, and flushes it.
	write func(f *os.File, data []byte) error
	// buffers has the *[]byte in which tables wait to be written.
	buffers *sync.Pool
	// isCollecting is set while values may be on their way from a value log to a memtable.
	isCollecting bool
}

func newTree(db *badger.DB) tree {
	return tree{db: db, write: writeDurably, buffers: &sync.Pool{New: func() any { return new([]byte) }}}
}

func (t tree) part(name string) reflect.Value { return reflect.ValueOf(t.db).Elem().FieldByName(name) }

func (t tree) level(n int) reflect.Value { return t.part("lc").Elem().FieldByName("levels").Index(n) }

// field returns a field of the struct that owner points to. It panics if the field has another type.
func field[T any](owner reflect.Value, name string) *T {
	f := owner.Elem().FieldByName(name)
	if f.Type() != reflect.TypeFor[T]() {
		panic("compaction: Badger's field " + name + " has changed")
	}

	return (*T)(f.Addr().UnsafePointer())
}

// tables returns those of a level. In level 0 the oldest is first. Below it they are sorted, and do not overlap.
func (t tree) tables(level int) []*table.Table {
	if level >= t.db.Opts().MaxLevels {
		return nil
	}

	mu := field[sync.RWMutex](t.level(level), "RWMutex")

	mu.RLock()
	defer mu.RUnlock()

	return slices.Clone(*field[[]*table.Table](t.level(level), "tables"))
}

// memtables returns an iterator for each memtable, the oldest first. Each keeps its log until it is closed.
func (t tree) memtables() []y.Iterator {
	mu := field[sync.RWMutex](reflect.ValueOf(t.db), "lock")

	mu.RLock()
	defer mu.RUnlock()

	open := func(memtable reflect.Value) y.Iterator {
		return (*field[*skl.Skiplist](memtable, "sl")).NewUniIterator(false)
	}

	var all []y.Iterator
	for _, full := range t.part("imm").Seq2() {
		all = append(all, open(full))
	}

	return append(all, open(t.part("mt")))
}

// newTablePath reserves the number of a table.
func (t tree) newTablePath() string {
	return table.NewFilename(field[atomic.Uint64](t.part("lc"), "nextFileID").Add(1)-1, t.db.Opts().Dir)
}

// allocators returns the buffers of table builders, which flushes use too.
func (t tree) allocators() *z.AllocatorPool {
	return *field[*z.AllocatorPool](reflect.ValueOf(t.db), "allocPool")
}

// horizon returns a version that every reader sees, now and later. A collection of the value log counts as a reader.
func (t tree) horizon() uint64 {
	db := reflect.ValueOf(t.db)
	version := (*field[*y.WaterMark](t.part("orc"), "readMark")).DoneUntil()

	if field[atomic.Bool](db, "gcActive").Load() {
		return min(version, field[atomic.Uint64](db, "gcDiscardTs").Load())
	}

	return version
}

// deadCounter is Badger's count of the dead bytes in each value log, by which it chooses the log to collect.
type deadCounter interface {
	Update(log uint32, bytes int64) (total int64)
}

func (t tree) deadCounter() deadCounter {
	f := t.part("vlog").FieldByName("discardStats")
	counter, _ := reflect.TypeAssert[deadCounter](reflect.NewAt(f.Type().Elem(), f.UnsafePointer()))

	return counter
}

// record lists the created tables in a level and unlists the old ones, with one durable record of the manifest.
func (t tree) record(level int, created, old []*table.Table) error {
	var changes []*pb.ManifestChange
	for _, c := range created {
		changes = append(changes, &pb.ManifestChange{Id: c.ID(), Op: pb.ManifestChange_CREATE, Level: uint32(level)})
	}

	for _, o := range old {
		changes = append(changes, &pb.ManifestChange{Id: o.ID(), Op: pb.ManifestChange_DELETE})
	}

	if err := addChanges(t.part("manifest").UnsafePointer(), changes, t.db.Opts()); err != nil {
		return errors.Join(fmt.Errorf("%w: %w", ErrManifest, err), CloseManifest(t.db))
	}

	return nil
}

// CloseManifest makes all further changes of a database's manifest fail. It follows a failed change, which may have
// left half a record: the next start would not read the records behind that. The database cannot be closed afterwards.
func CloseManifest(db *badger.DB) error {
	manifest := tree{db: db}.part("manifest")
	mu := field[sync.Mutex](manifest, "appendLock")

	mu.Lock()
	defer mu.Unlock()

	if err := (*field[*os.File](manifest, "fp")).Close(); !errors.Is(err, os.ErrClosed) {
		return err
	}

	return nil
}

// exchange shows readers other tables in a level. The level takes over the caller's references to the created ones,
// and the caller gets those to the old ones.
func (t tree) exchange(level int, created, old []*table.Table) {
	handler := t.level(level)
	mu := field[sync.RWMutex](handler, "RWMutex")

	mu.Lock()
	defer mu.Unlock()

	listed := field[[]*table.Table](handler, "tables")
	isOld := func(t *table.Table) bool { return slices.Contains(old, t) }
	tables := slices.DeleteFunc(slices.Concat(*listed, created), isOld) // It is a copy, since iterators share the list.

	if level == 0 {
		(*field[*sync.Cond](handler, "l0stall")).Broadcast() // A flush may wait for level 0 to shrink.
	} else {
		slices.SortFunc(tables, func(a, b *table.Table) int { return compareKeys(a.Smallest(), b.Smallest()) })
	}

	stale := int64(0)
	for _, t := range tables {
		stale += int64(t.StaleDataSize())
	}

	*listed = tables
	*field[int64](handler, "totalSize") = int64(sizeOf(tables...))
	*field[int64](handler, "totalStaleSize") = stale
}

// A pointer is the value of an entry whose bytes are in a value log.
type pointer struct{ log, size uint32 }

// pointerOf returns the zero pointer for an entry that has its value itself.
func pointerOf(v y.ValueStruct) pointer {
	if v.Meta&isPointer == 0 {
		return pointer{}
	}

	return pointer{log: binary.NativeEndian.Uint32(v.Value), size: binary.NativeEndian.Uint32(v.Value[4:])}
}
