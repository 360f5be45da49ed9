package dirindex

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A folder has files whose contents are their tags. It counts how often an index reads one.
type folder struct {
	*testing.T

	dir   string
	reads int
}

func newFolder(t *testing.T) *folder { return &folder{T: t, dir: t.TempDir()} }

// open returns the index as a new process has it.
func (f *folder) open() *Index {
	return New(f.dir, func(name string) Entry {
		f.reads++
		text, _ := os.ReadFile(filepath.Join(f.dir, name)) // The index's own directory has no tags.

		return Entry{Name: name, Tags: strings.Fields(string(text))}
	})
}

func (f *folder) must(errs ...error) {
	f.Helper()

	if err := errors.Join(errs...); err != nil {
		f.Fatal(err)
	}
}

// write replaces a file as a program does that knows no index.
func (f *folder) write(name, tag string) error {
	path := filepath.Join(f.dir, name)
	return errors.Join(os.WriteFile(path+".new", []byte(tag), 0o600), os.Rename(path+".new", path))
}

func (f *folder) add(x *Index, name, tag string) {
	f.Helper()
	f.must(x.Change(func() error { return f.write(name, tag) }, []Entry{{Name: name, Tags: []string{tag}}}))
}

func (f *folder) remove(x *Index, name string) {
	f.Helper()
	f.must(x.Change(func() error { return os.RemoveAll(filepath.Join(f.dir, name)) }, nil, name))
}

func (f *folder) wantFound(x *Index, tag string, want ...string) {
	f.Helper()

	if got, err := x.Find(tag); err != nil || !slices.Equal(got, want) {
		f.Errorf("%s: got %q and %v, want %q", tag, got, err, want)
	}
}

func TestANewProcessReadsNoFile(t *testing.T) {
	f := newFolder(t)
	f.must(f.write("a", "red"))

	x := f.open()
	f.wantFound(x, "red", "a")
	f.add(x, "b", "red")
	f.add(x, "c", Active)
	f.add(x, "d", Active)
	f.remove(x, "c")

	f.reads = 0
	f.wantFound(f.open(), "red", "a", "b")
	f.wantFound(f.open(), Active, "d")

	if f.reads != 0 {
		t.Errorf("got %d files read, want 0", f.reads)
	}
}

func TestAFileLeavesTheOpenOnes(t *testing.T) {
	f := newFolder(t)
	x := f.open()
	f.wantFound(x, Open)
	f.add(x, "a", Open)
	f.add(x, "b", Open)
	x.Untag(map[string]bool{"a": true})
	f.add(x, "c", Open)

	f.reads = 0
	f.wantFound(x, Open, "b", "c")
	f.wantFound(f.open(), Open, "b", "c")

	if f.reads != 0 {
		t.Errorf("got %d files read, want 0", f.reads)
	}
}

func TestABatchIsSealedOnceAndHidesNothingMeanwhile(t *testing.T) {
	for name, change := range map[string]func(*folder, *Index){
		"a new file": func(f *folder, x *Index) { f.add(x, "b", "red") },
		"a new tag":  func(f *folder, x *Index) { f.retag(x, "b", "red") },
		"a new tag during a change": func(f *folder, x *Index) {
			f.must(x.Change(func() error {
				f.retag(x, "b", "red")
				f.wantFound(f.open(), "red", "a", "b")

				return nil
			}, nil))
		},
	} {
		for _, isKilled := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", killed ", isKilled), func(t *testing.T) {
				f := newFolder(t)
				f.must(f.write("a", "red"), f.write("b", "blue"))
				f.wantFound(f.open(), "red", "a")

				x := f.open()
				x.Batch(func() {
					if change(f, x); isKilled {
						f.wantFound(f.open(), "red", "a", "b")
					}

					f.wantFound(x, "red", "a", "b")
				})

				f.reads = 0
				f.wantFound(f.open(), "red", "a", "b")

				if f.reads != 0 && !isKilled && !strings.Contains(name, "during") {
					t.Errorf("got %d files read, want 0", f.reads)
				}
			})
		}
	}
}

func TestATagThatCannotBeStoredBreaksTheSeal(t *testing.T) {
	f := newFolder(t)
	f.must(f.write("a", "blue"))

	x := f.open()
	f.wantFound(x, Open)
	f.must(os.Mkdir(x.path(fmt.Sprint(openBucket)), 0o700)) // It stands for a full disk.
	f.retag(x, "a", Open)

	f.wantFound(f.open(), Open, "a")
}

// retag changes a file in place, which leaves the directory as it is.
func (f *folder) retag(x *Index, name, tag string) {
	f.Helper()
	x.Tag([]Entry{{Name: name, Tags: []string{tag}}})
	f.must(os.WriteFile(filepath.Join(f.dir, name), []byte(tag), 0o600))
}

// The lives have no pauses, so most writes fall into the tick of the seal before them.
func TestNoMishapHidesAFile(t *testing.T) {
	for seed := range uint64(10) {
		random := rand.New(rand.NewPCG(seed, 0))
		f := newFolder(t)
		x := f.open()
		tags := map[string]string{}

		for step := range 60 {
			name := strconv.Itoa(random.IntN(20))
			tag := []string{Active, "red", "purple", Open}[random.IntN(4)]
			path := x.path([]string{sealFile, strconv.Itoa(bucketOf(tag))}[random.IntN(2)])

			switch random.IntN(8) {
			case 0: // Another program writes.
				f.must(f.write(name, tag))
				tags[name] = tag
			case 1: // The process is killed after a write.
				x.check()
				f.must(f.write(name, tag))
				tags[name] = tag
				x = f.open()
			case 2:
				x = f.open()
			case 3: // A loss of power keeps only a part of the index.
				_ = os.Truncate(path, random.Int64N(10))
				x = f.open()
			case 4:
				f.must(os.RemoveAll(x.path("")))
			case 5:
				f.remove(x, name)
				delete(tags, name)
			default:
				f.add(x, name, tag)
				tags[name] = tag
			}

			found, err := []*Index{x, f.open()}[random.IntN(2)].Find(tag)
			for name, own := range tags {
				if own == tag && !slices.Contains(found, name) {
					t.Fatalf("seed %d, step %d: got %q and %v for %s, want %s among them", seed, step, found, err, tag, name)
				}
			}
		}
	}
}

func TestABackupThatIsRestoredOverTheDirectoryHidesNoNewerFile(t *testing.T) {
	f := newFolder(t)
	x := f.open()
	f.wantFound(x, "red")

	backup := readStamp(f.dir)
	f.must(f.write("a", "red"))

	for readStamp(f.dir).Modified != backup.Modified || readStamp(f.dir) == backup { // until the clock has ticked
		f.must(os.Chtimes(f.dir, time.Time{}, time.Unix(0, backup.Modified)))
	}

	f.wantFound(f.open(), "red", "a")
}

func TestRemovedFilesLeaveTheIndex(t *testing.T) {
	f := newFolder(t)
	x := f.open()
	f.wantFound(x, "red")
	f.add(x, "a", "red")

	f.must(x.Change(func() error { return os.Remove(filepath.Join(f.dir, "a")) }, nil, make([]string, minWaste+1)...))
	f.wantFound(x, "red")
}

func TestAnIndexThatCannotBeStoredWorksInMemory(t *testing.T) {
	f := newFolder(t)
	f.must(f.write("index", ""), f.write("a (1)", "red"))

	x := f.open()
	f.wantFound(x, Active, "a (1)")

	f.reads = 0
	f.add(x, "b", "red")
	f.wantFound(x, "red", "b")

	if f.reads != 0 {
		t.Errorf("got %d files read again, want 0", f.reads)
	}
}

func FuzzSeal(f *testing.F) {
	text := `{"Stamp":{"Modified":1,"Changed":2},"Sums":[3,4],"Active":["a"]}`
	f.Add(text)

	f.Fuzz(func(t *testing.T, text string) {
		want := stamp{Modified: 1, Changed: 2}
		if s := parseSeal([]byte(checksumOf([]byte(text))+" "+text), want); s != nil && s.Stamp != want {
			t.Errorf("got the stamp %v, want %v", s.Stamp, want)
		}

		if s := parseSeal([]byte(checksumOf([]byte(text+"x"))+" "+text), want); s != nil {
			t.Errorf("got a seal with a wrong checksum, want none")
		}
	})
}
