package compaction

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
	"github.com/dgraph-io/ristretto/v2/z"
)

// maxWriting bounds the tables that wait for the disk while the next one is built. Each holds its size in memory.
const maxWriting = 3

// An output writes sorted entries to new tables. It uses ordinary writes, because a mapped page that the volume cannot
// take ends the process.
type output struct {
	tree    tree
	options table.Options

	builder *table.Builder // builder is nil between two tables.
	entries int            // entries counts those of builder.

	slots   chan struct{} // slots has an element for each table that is being written.
	writing sync.WaitGroup

	mu      sync.Mutex // mu guards the fields below.
	created []*table.Table
	failure error
}

func newOutput(t tree, level int) *output {
	o := t.db.Opts()

	return &output{tree: t, slots: make(chan struct{}, maxWriting), options: table.Options{
		TableSize: uint64(t.db.Levels()[level].TargetFileSize), BlockSize: o.BlockSize,
		BloomFalsePositive: o.BloomFalsePositive, AllocPool: t.allocators(),
	}}
}

// add appends an entry to the current table, or begins one with it.
func (o *output) add(key []byte, v y.ValueStruct) {
	if o.builder == nil {
		o.builder = table.NewTableBuilder(o.options)
	}

	o.builder.Add(key, v, pointerOf(v).size)
	o.entries++
}

// isFull reports whether the current table has the size of its level's tables.
func (o *output) isFull() bool { return o.builder != nil && o.builder.ReachedCapacity() }

// endTable begins to write the current table, if there is one. It returns the error of an earlier table.
func (o *output) endTable() error {
	if o.builder != nil {
		o.slots <- struct{}{}

		built := o.builder.Done()
		data, _ := o.tree.buffers.Get().(*[]byte)
		*data = slices.Grow((*data)[:0], built.Size)[:built.Size]
		built.Copy(*data)
		o.builder.Close()

		o.builder = nil
		o.entries = 0
		path := o.tree.newTablePath()

		o.writing.Go(func() {
			o.note(o.create(path, *data))
			o.tree.buffers.Put(data)
			<-o.slots
		})
	}

	o.mu.Lock()
	defer o.mu.Unlock()

	return o.failure
}

func (o *output) note(created *table.Table, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()

	if err != nil {
		o.failure = cmp.Or(o.failure, fmt.Errorf("writing a table: %w", err))
	} else {
		o.created = append(o.created, created)
	}
}

// finish waits until all tables are on disk. With an error, it returns those that are.
func (o *output) finish() ([]*table.Table, error) {
	_ = o.endTable() // The failure is returned below.
	o.writing.Wait()

	return o.created, o.failure
}

// create writes a table durably, and opens it. After an error its file is gone.
func (o *output) create(path string, data []byte) (*table.Table, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}

	var mapping *z.MmapFile
	if err = o.tree.write(f, data); err == nil {
		mapping, err = z.OpenMmapFileUsing(f, 0, true)
	}

	if err != nil {
		return nil, errors.Join(err, f.Close(), os.Remove(path))
	}

	created, err := table.OpenTable(mapping, o.options)
	if err != nil {
		return nil, errors.Join(err, mapping.Delete())
	}

	return created, nil
}

func writeDurably(f *os.File, data []byte) error {
	if _, err := f.Write(data); err != nil {
		return err
	}

	return f.Sync()
}
