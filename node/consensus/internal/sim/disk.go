package sim

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"slices"

	"github.com/google/btree"

	"github.com/phantom-paradox/paradox/storage"
)

// errCrashed is the result of a write that the process did not live to make.
var errCrashed = errors.New("the process has crashed")

type pair struct{ key, value []byte }

// A disk is the medium of a node's store. Badger in memory takes 3 ms to open and close, and cannot lose a write.
type disk struct {
	tree *btree.BTreeG[pair]
	// present is a copy of tree, and flushed is the copy that survives a power cut.
	present, flushed diskView
	// survives reports whether the process lives to make another write.
	survives func() bool
}

func newDisk() *disk {
	d := &disk{tree: btree.NewG(4, func(a, b pair) bool { return bytes.Compare(a.key, b.key) < 0 })}
	d.present = diskView{d.tree.Clone()}
	d.flushed = d.present
	return d
}

// Write implements storage.Medium.
func (d *disk) Write(pairs iter.Seq2[[]byte, []byte]) error {
	if !d.survives() {
		return errCrashed
	}

	for key, value := range pairs {
		if value == nil {
			d.tree.Delete(pair{key: key})
		} else {
			d.tree.ReplaceOrInsert(pair{key, value})
		}
	}

	d.present = diskView{d.tree.Clone()}
	return nil
}

// Flush implements storage.Medium.
func (d *disk) Flush() error {
	if !d.survives() {
		return errCrashed
	}

	d.flushed = d.present
	return nil
}

// View implements storage.Medium.
func (d *disk) View() storage.MediumView { return d.present }

// cutPower loses the writes since the last flush.
func (d *disk) cutPower() { d.tree, d.present = d.flushed.tree.Clone(), d.flushed }

type diskView struct{ tree *btree.BTreeG[pair] }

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
	if !f.disk.survives() {
		return 0, errCrashed
	}

	f.text = append(f.text[:0], p...)
	return len(p), nil
}

// Sync implements records.MarkMedium.
func (*markFile) Sync() error { return nil }

// Close implements records.MarkMedium.
func (*markFile) Close() error { return nil }
