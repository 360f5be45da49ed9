package enginesim

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"slices"

	"github.com/google/btree"

	"github.com/phantom-paradox/paradox/storage"
)

var (
	// errCrashed is the result of a write that the process did not live to make.
	errCrashed = errors.New("the process has crashed")
	// errDisk is the result of a read, a write or a flush that fails while the process lives.
	errDisk = errors.New("input/output error")
)

type pair struct{ key, value []byte }

// A disk is the medium of a node's store. Badger in memory takes 3 ms to open and close, and cannot lose a write.
type disk struct {
	tree *btree.BTreeG[pair]
	// present is a copy of tree, and flushed is the copy that survives a power cut.
	present, flushed diskView
	// survives reports whether the process lives to make another write.
	survives func() bool
	// free returns the free bytes that the next write finds.
	free func() uint64
	failures
}

// failures let single operations of a disk fail.
type failures struct {
	// failRead and failWrite count down to the read, and to the write or flush, that fails. At 0 none does.
	failRead, failWrite int
	// failed is set once an operation of the running process has failed, and flushFailed if that was a flush.
	failed, flushFailed bool
}

func (f *failures) hasFailed() bool { return f.failed }

// spare lets reads succeed, without counting them, until resume is called. It is for checks within a step.
func (f *failures) spare() (resume func()) {
	left := f.failRead
	f.failRead = 0

	return func() { f.failRead = left }
}

// count counts an operation, and returns errDisk if it is the one to fail.
func (f *failures) count(left *int) error {
	if *left == 0 {
		return nil
	}

	if *left--; *left > 0 {
		return nil
	}

	f.failed = true

	return errDisk
}

func newDisk() *disk {
	return diskOf(btree.NewG(4, func(a, b pair) bool { return bytes.Compare(a.key, b.key) < 0 }))
}

// diskOf returns a disk of no process, on which a tree is flushed.
func diskOf(tree *btree.BTreeG[pair]) *disk {
	d := &disk{tree: tree, survives: func() bool { return true }, free: func() uint64 { return ampleSpace }}
	d.present = diskView{tree.Clone(), d}
	d.flushed = d.present
	return d
}

// flushedCopy returns another disk with what would survive a power cut.
func (d *disk) flushedCopy() *disk { return diskOf(d.flushed.tree.Clone()) }

// copyWithout returns a disk with the present content of d, except for some keys.
func (d *disk) copyWithout(keys storage.Keys) *disk {
	tree := d.tree.Clone()

	for _, prefix := range keys {
		d.present.Scan(storage.Range{Prefix: prefix}, func(key, _ []byte) bool {
			tree.Delete(pair{key: key})

			return true
		})
	}

	return diskOf(tree)
}

// beforeWrite returns why a write or a flush does not happen, or nil.
func (d *disk) beforeWrite() error {
	if !d.survives() {
		return errCrashed
	}
	return d.count(&d.failWrite)
}

// Write implements storage.Medium.
func (d *disk) Write(pairs iter.Seq2[[]byte, []byte]) error {
	if err := d.beforeWrite(); err != nil {
		return err
	}

	for key, value := range pairs {
		if value == nil {
			d.tree.Delete(pair{key: key})
		} else {
			d.tree.ReplaceOrInsert(pair{key, value})
		}
	}

	d.present = diskView{d.tree.Clone(), d}
	return nil
}

// Flush implements storage.Medium.
func (d *disk) Flush() error {
	if err := d.beforeWrite(); err != nil {
		d.flushFailed = true
		return err
	}

	d.flushed = d.present
	return nil
}

// FreeBytes implements storage.BoundedMedium.
func (d *disk) FreeBytes() uint64 { return d.free() }

// View implements storage.Medium.
func (d *disk) View() storage.MediumView { return d.present }

// cutPower loses the writes since the last flush.
func (d *disk) cutPower() { d.tree, d.present = d.flushed.tree.Clone(), d.flushed }

type diskView struct {
	tree *btree.BTreeG[pair]
	disk *disk
}

// BeforeRead implements storage.FallibleView.
func (v diskView) BeforeRead() error { return v.disk.count(&v.disk.failRead) }

// contains reports whether any value contains some bytes. It begins at the end, where the votes are.
func (v diskView) contains(part []byte) (found bool) {
	v.tree.Descend(func(p pair) bool {
		found = bytes.Contains(p.value, part)
		return !found
	})
	return found
}

// Get implements storage.MediumView.
func (v diskView) Get(key []byte) []byte {
	found, _ := v.tree.Get(pair{key: key})
	return slices.Clone(found.value)
}

// Scan implements storage.MediumView.
func (v diskView) Scan(r storage.Range, fn func(key, value []byte) bool) {
	visit := func(p pair) bool {
		if r.KeysOnly {
			p.value = nil
		}
		return bytes.HasPrefix(p.key, r.Prefix) && fn(slices.Clone(p.key), slices.Clone(p.value))
	}

	switch {
	case r.Reverse && r.From != nil:
		v.tree.DescendLessOrEqual(pair{key: r.From}, visit)
	case r.Reverse:
		v.tree.DescendLessOrEqual(pair{key: slices.Concat(r.Prefix, bytes.Repeat([]byte{0xff}, 256))}, visit)
	case r.From != nil:
		v.tree.AscendGreaterOrEqual(pair{key: r.From}, visit)
	default:
		v.tree.AscendGreaterOrEqual(pair{key: r.Prefix}, visit)
	}
}

// A markFile is the vote mark beside a node's store. The mark is always written whole.
type markFile struct {
	text []byte
	disk *disk
}

// ReadAt implements records.MarkMedium.
func (f *markFile) ReadAt(p []byte, _ int64) (int, error) {
	if len(f.text) < len(p) {
		return 0, io.EOF
	}
	return copy(p, f.text), nil
}

// WriteAt implements records.MarkMedium.
func (f *markFile) WriteAt(p []byte, _ int64) (int, error) {
	if err := f.disk.beforeWrite(); err != nil {
		return 0, err
	}

	f.text = append(f.text[:0], p...)
	return len(p), nil
}

// Sync implements records.MarkMedium.
func (*markFile) Sync() error { return nil }

// Close implements records.MarkMedium.
func (*markFile) Close() error { return nil }
