package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/fb"
)

const (
	smallKeys = 400
	largeKeys = 6
	largeSize = 20 << 10
)

// openTiny opens a store with the files of a small volume, which are quick to copy.
func openTiny(dir string) (*Store, error) { return Open(dir, Options{volume: smallVolume - 1}) }

// sessionValues returns the values of one session of a store, by their keys.
func sessionValues(session int) map[string][]byte {
	values := map[string][]byte{}
	for i := range smallKeys {
		values[fmt.Sprintf("small%d.%03d", session, i)] = bytestring(100, uint64(i))
	}

	for i := range largeKeys {
		values[fmt.Sprintf("large%d.%d", session, i)] = bytestring(largeSize, uint64(10*session+i))
	}
	return values
}

func writeSession(t *testing.T, s *Store, session int) map[string][]byte {
	t.Helper()

	values := sessionValues(session)
	b := bucket(t, s, "a")

	for _, key := range slices.Sorted(maps.Keys(values)) {
		batch := s.Batch()
		batch.Set(b, []byte(key), values[key])
		check(t, batch.Defer())

		if len(values[key]) == largeSize { // in the order of their keys
			check(t, s.Sync())
		}
	}

	check(t, s.Sync())
	return values
}

// A specimen is a store that has been open twice, so it has two tables and two value logs.
type specimen struct {
	dir    string
	values map[string][]byte
}

// newSpecimen closes the store, or leaves it as a crash would, with a write-ahead log instead of the second table.
func newSpecimen(t *testing.T, crashed bool) specimen {
	t.Helper()

	x := specimen{dir: t.TempDir(), values: map[string][]byte{}}
	for session := range 2 {
		s, err := openTiny(x.dir)
		check(t, err)
		maps.Copy(x.values, writeSession(t, s, session))

		if crashed && session == 1 {
			x = x.copy(t)
			check(t, os.Truncate(x.path("000002.vlog"), 2*largeKeys*largeSize))
		}

		check(t, s.Close())
	}

	if _, err := os.Stat(x.path("000001.sst")); err != nil { // Badger has compacted the two while it closed.
		return newSpecimen(t, crashed)
	}
	return x
}

func (x specimen) copy(t *testing.T) specimen {
	t.Helper()

	dir := t.TempDir()
	check(t, copyStore(dir, os.DirFS(x.dir)))
	return specimen{dir, x.values}
}

func (x specimen) path(name string) string { return filepath.Join(x.dir, dbName, name) }

func (x specimen) edit(t *testing.T, name string, edit func([]byte) []byte) {
	t.Helper()

	data, err := os.ReadFile(x.path(name))
	check(t, err)
	check(t, os.WriteFile(x.path(name), edit(data), 0o600))
}

// files returns the checksums of the database's files.
func (x specimen) files(t *testing.T) map[string]uint32 {
	t.Helper()

	sums := map[string]uint32{}
	list, err := os.ReadDir(x.path(""))
	check(t, err)

	for _, f := range list {
		data, err := os.ReadFile(x.path(f.Name()))
		check(t, err)

		sums[f.Name()] = checksum(data)
	}
	return sums
}

// lost reads all values, fails the test on a wrong one, and returns the keys that are absent or cannot be read.
func (x specimen) lost(t *testing.T, s *Store) (keys []string) {
	t.Helper()

	b := bucket(t, s, "a")

	for _, key := range slices.Sorted(maps.Keys(x.values)) {
		switch got, err := b.Get([]byte(key)); {
		case errors.Is(err, ErrCorrupted), err == nil && got == nil:
			keys = append(keys, key)
		case err != nil || !bytes.Equal(got, x.values[key]):
			t.Fatalf("%s: got %.20x, %v; want %.20x", key, got, err, x.values[key])
		}
	}
	return keys
}

// reopen checks that Check finds damage and changes nothing, and that the store then opens.
func (x specimen) reopen(t *testing.T) *Store {
	t.Helper()

	before := x.files(t)
	if damage, err := Check(t.Context(), x.dir); err != nil || len(damage) == 0 || !maps.Equal(before, x.files(t)) {
		t.Errorf("checking: got %q, %v; want damage that Open survives, and the same files", damage, err)
	}

	s, err := openTiny(x.dir)
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	return s
}

func TestAnIntactStoreShowsNoDamage(t *testing.T) {
	t.Parallel()

	for _, crashed := range []bool{false, true} {
		x := newSpecimen(t, crashed)
		if damage, err := Check(t.Context(), x.dir); err != nil || damage != nil {
			t.Errorf("crashed %v: got %q, %v; want no damage", crashed, damage, err)
		}

		s := open(t, x.dir)
		if damage, err := Check(t.Context(), x.dir); err != nil || damage != nil || s.Damage() != nil {
			t.Errorf("crashed %v, and open: got %q, %v, %q; want no damage", crashed, damage, err, s.Damage())
		}
	}
}

// Each bit of the framing is tried, and some of the others.
func TestAnyFlippedBitOfATableOrTheManifestIsFound(t *testing.T) {
	t.Parallel()

	x := newSpecimen(t, false)
	random := rand.New(rand.NewPCG(1, 1))

	for name, checkAll := range map[string]func(*checkedFile) error{
		"000001.sst":            func(f *checkedFile) error { _, err := checkTable(f); return err },
		badger.ManifestFilename: func(f *checkedFile) error { _, err := readManifest(f); return err },
	} {
		file, err := os.OpenFile(x.path(name), os.O_RDWR, 0)
		check(t, err)
		t.Cleanup(func() { check(t, file.Close()) })

		size, err := file.Seek(0, io.SeekEnd)
		check(t, err)

		bits := bitsOf(size-40, size)
		for range 50 {
			bits = append(bits, random.Int64N(8*size))
		}

		if size > valueThreshold {
			index, _, err := readTableIndex(&checkedFile{file: file, size: size})
			check(t, err)

			var first fb.BlockOffset

			fb.GetRootAsTableIndex(index, 0).Offsets(&first, 0)
			bits = append(bits, bitsOf(int64(first.Len())-12, int64(first.Len()))...)
		}

		for _, bit := range bits {
			check(t, flipBits(file, []int64{bit}))

			if got, err := checkFile(file.Name(), checkAll); err != nil || !slices.Equal(got, []int64{bit}) {
				t.Fatalf("%s: got the flipped bits %v, %v; want %d", name, got, err, bit)
			}

			check(t, flipBits(file, []int64{bit}))
		}
	}
}

func flipIn(value []byte) func([]byte) []byte {
	return func(file []byte) []byte {
		file[bytes.Index(file, value)+len(value)/2] ^= 4
		return file
	}
}

func flipAt(at int) func([]byte) []byte {
	return func(file []byte) []byte {
		file[at] ^= 4
		return file
	}
}

func TestDamageCostsOnlyTheValuesThatItHits(t *testing.T) {
	t.Parallel()

	old := sessionValues(0)
	last := sessionValues(1)
	cut := func(size int) func([]byte) []byte { return func(b []byte) []byte { return b[:size] } }
	wipe := func(b []byte) []byte { clear(b[largeSize+4096 : 3*largeSize]); return b }

	for name, c := range map[string]struct {
		crashed bool
		file    string
		edit    func([]byte) []byte // nil deletes the file
		lost    int
	}{
		"a bit of the newest log":        {false, "000002.vlog", flipIn(last["large1.1"]), 1},
		"the same after a crash":         {true, "000002.vlog", flipIn(last["large1.1"]), 1},
		"a length in the newest log":     {false, "000002.vlog", flipAt(logHeader + 4), 1},
		"a span of the newest log":       {false, "000002.vlog", wipe, 2},
		"the end of the newest log":      {false, "000002.vlog", cut(largeSize + 100), largeKeys - 1},
		"all of the newest log":          {false, "000002.vlog", cut(0), largeKeys},
		"the newest log":                 {false, "000002.vlog", nil, largeKeys},
		"a bit of an older log":          {false, "000001.vlog", flipIn(old["large0.1"]), 1},
		"the header of an older log":     {false, "000001.vlog", flipAt(3), 0},
		"an older log":                   {false, "000001.vlog", nil, largeKeys},
		"a bit of a table":               {false, "000001.sst", flipIn(old["small0.007"]), 0},
		"a bit of a write-ahead log":     {true, "00001.mem", flipIn(last["small1.007"]), 0},
		"a length in a write-ahead log":  {true, "00001.mem", flipAt(logHeader + 2), 0},
		"the header of that log":         {true, "00001.mem", flipAt(3), 0},
		"a bit of the key registry":      {false, badger.KeyRegistryFileName, flipAt(20), 0},
		"the end of the key registry":    {false, badger.KeyRegistryFileName, cut(5), 0},
		"a bit of the discarded bytes":   {false, discardName, flipAt(1), 0},
		"the end of the discarded bytes": {false, discardName, cut(5), 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			x := newSpecimen(t, c.crashed)
			if c.edit == nil {
				check(t, os.Remove(x.path(c.file)))
			} else {
				x.edit(t, c.file, c.edit)
			}

			// New values have the sizes and offsets of the lost ones, and must not pass for them.
			s := x.reopen(t)
			writeSession(t, s, 2)

			if got := x.lost(t, s); len(got) != c.lost {
				t.Errorf("got the lost keys %q, want %d", got, c.lost)
			}
		})
	}
}

func TestCollectingALogKeepsTheValuesBehindItsDamage(t *testing.T) {
	t.Parallel()

	x := newSpecimen(t, false)
	x.edit(t, "000001.vlog", flipIn(x.values["large0.1"]))
	check(t, os.Remove(x.path(discardName))) // so all logs are collected

	s := x.reopen(t)
	_, err := s.CollectValueLog()
	check(t, err)

	if _, err := os.Stat(x.path("000001.vlog")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the damaged log: got %v, want it collected", err)
	}
	if got := x.lost(t, s); !slices.Equal(got, []string{"large0.1"}) {
		t.Errorf("got the lost keys %q, want only the damaged one", got)
	}
}

func TestAStoreThatIsRefusedStaysAsItIsAndCanBeSalvaged(t *testing.T) {
	t.Parallel()

	old := sessionValues(0)
	twoBits := func(b []byte) []byte { b[bytes.Index(b, old["small0.007"])] ^= 3; return b }

	for name, c := range map[string]struct {
		file string
		edit func([]byte) []byte // nil deletes the file
	}{
		"two bits of a table":     {"000001.sst", twoBits},
		"the end of a table":      {"000001.sst", func(b []byte) []byte { return b[:len(b)-1] }},
		"a table":                 {"000001.sst", nil},
		"the end of the manifest": {badger.ManifestFilename, func(b []byte) []byte { return b[:len(b)-1] }},
		"the manifest":            {badger.ManifestFilename, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			x := newSpecimen(t, false)
			if c.edit == nil {
				check(t, os.Remove(x.path(c.file)))
			} else {
				x.edit(t, c.file, c.edit)
			}

			before := x.files(t)
			expectDamage(t, name, x.dir, true)

			if _, err := Check(t.Context(), x.dir); !errors.Is(err, ErrCorrupted) {
				t.Errorf("checking: got %v, want ErrCorrupted", err)
			}

			check(t, Salvage(x.dir, func(s *Store) error {
				got, err := bucket(t, s, "a").Get([]byte("small1.007"))
				if want := x.values["small1.007"]; !bytes.Equal(got, want) {
					t.Errorf("a key of the other table: got %x, want %x", got, want)
				}
				return err
			}))

			if after := x.files(t); !maps.Equal(before, after) {
				t.Errorf("got the files %v, want them as they were, %v", after, before)
			}
		})
	}
}

func TestARunningStoreFindsADamagedTable(t *testing.T) {
	t.Parallel()

	x := specimen{dir: filledStore(t)} // it has one table, which Badger leaves alone
	s := open(t, x.dir)
	check(t, s.checkTables(t.Context()))
	check(t, editFile(x.path("000001.sst"), func(f *os.File) error { return flipBits(f, []int64{5000}) }))

	if err := s.checkTables(t.Context()); !errors.Is(err, ErrCorrupted) {
		t.Errorf("got %v, want ErrCorrupted", err)
	}
}

func TestDropLostDeletesOnlyInItsBucket(t *testing.T) {
	t.Parallel()

	x := newSpecimen(t, false)
	x.edit(t, "000001.vlog", flipIn(x.values["large0.1"]))

	s := x.reopen(t)
	all := func() error { return bucket(t, s, "a").Iterate(nil, func(_, _ []byte) bool { return true }) }

	if check(t, s.DropLost("b")); !errors.Is(all(), ErrCorrupted) || s.Damage() != nil {
		t.Errorf("after another bucket: got %v and %q, want the damaged key as it was", all(), s.Damage())
	}
	if check(t, s.DropLost("a")); all() != nil || len(x.lost(t, s)) != 1 || len(s.Damage()) != 1 {
		t.Errorf("got %v, the lost keys %q and %q; want one key deleted and reported", all(), x.lost(t, s), s.Damage())
	}
}

func TestAFillerHasTheSizeOfItsHole(t *testing.T) {
	for size := int64(valueThreshold - 100); size < valueThreshold+100; size++ {
		entry := fillerOfSize(size)
		if h, ok := parseEntryHeader(entry); !ok || h.size() != size || int64(len(entry)) != size {
			t.Fatalf("got %d bytes with the header %+v, want %d", len(entry), h, size)
		}
	}
}

func FuzzDatabaseFile(f *testing.F) {
	manifest, err := encodeManifest([]uint64{1, 2})
	if err != nil {
		f.Fatal(err)
	}

	f.Add(manifest)
	f.Add(append(make([]byte, logHeader), fillerOfSize(100)...))
	f.Fuzz(func(t *testing.T, data []byte) {
		path := filepath.Join(t.TempDir(), "file")
		check(t, os.WriteFile(path, data, 0o600))

		flipped, _ := checkFile(path, func(f *checkedFile) error {
			_, table := checkTable(f)
			_, list := readManifest(f)
			_, log := checkWriteAheadLog(f)
			_, values := findHoles(f)
			return errors.Join(table, list, log, values)
		})
		if len(flipped) > maxCorrections {
			t.Errorf("got %d corrections, want at most %d", len(flipped), maxCorrections)
		}
	})
}

// BenchmarkExamine measures what a start pays for each byte of tables.
func BenchmarkExamine(b *testing.B) {
	dir := b.TempDir()

	s, err := Open(dir, Options{})
	if err != nil {
		b.Fatal(err)
	}

	batch := s.Batch()
	for i := range 64 << 10 {
		batch.setKey(fmt.Appendf(nil, "/%08d", i), make([]byte, 1<<10))
	}

	if err := errors.Join(batch.Commit(Durable), s.Close()); err != nil {
		b.Fatal(err)
	}

	b.SetBytes(64 << 20)

	for b.Loop() {
		if err := (&examination{dir: filepath.Join(dir, dbName)}).tables(b.Context(), "MANIFEST", 0); err != nil {
			b.Fatal(err)
		}
	}
}
