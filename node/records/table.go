package records

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sort"

	"github.com/phantom-paradox/paradox/storage"
)

// The history of a settled height is four tables with rows of a fixed size (doc.go). The height's
// head has the number of rows of each, and the first key of each page. A short table is in the head itself.

// A tableKind is one of the tables of a height.
type tableKind byte

const (
	outcomeTable tableKind = iota
	walletTable
	balanceTable
	traitTable // traitTable is in the order of the leaves. Heights of 0.11.0 and earlier lack it.
	tableKinds
)

const (
	// inlineRows is the number of rows up to which a table has no pages, so that a small height is one key.
	inlineRows = 32
	// cachedPages bounds the cache of heads and pages to 4 MiB. That holds the outcomes of 25,000 intents, which late
	// copies of bundles ask for one by one.
	cachedPages = 128
)

// errPruned means that a height was pruned between the reads of its head and of a page.
var errPruned = errors.New("the height has been pruned")

// sizes returns the size of a row, and of the key with which it begins.
func (k tableKind) sizes() (row, key int) {
	switch k {
	case outcomeTable:
		return outcomeRowSize, idSize
	case walletTable:
		return walletRowSize, walletRowSize
	case traitTable:
		return traitRowSize, 0
	default:
		return balanceRowSize, entryKeySize
	}
}

// pageRows returns the rows of a page: the fewest that the database writes only once. The last page of a table also
// has the remainder.
func (k tableKind) pageRows() int {
	row, _ := k.sizes()
	return storage.LargeValue/row + 1
}

func (k tableKind) pages(rows int) int { return max(1, rows/k.pageRows()) }

// span returns the positions of a page's first row and of the row after its last.
func (k tableKind) span(page, rows int) (from, to int) {
	if page == k.pages(rows)-1 {
		return page * k.pageRows(), rows
	}
	return page * k.pageRows(), (page + 1) * k.pageRows()
}

// A pageID names a page. With the kind tableKinds it names a head.
type pageID struct {
	height uint64
	kind   tableKind
	number int
}

func (p pageID) key() []byte {
	if p.kind == tableKinds {
		return heightKey(headPrefix, p.height)
	}
	return binary.BigEndian.AppendUint32(append(heightKey(pagePrefix, p.height), byte(p.kind)), uint32(p.number))
}

// setTables adds the sorted rows of a height's tables to a write batch, which keeps them.
func (s *Store) setTables(batch *storage.Batch, height uint64, tables [tableKinds][]byte) {
	var head []byte

	for kind := range tableKinds {
		size, keySize := kind.sizes()
		rows, count := tables[kind], len(tables[kind])/size

		head = binary.BigEndian.AppendUint32(head, uint32(count))
		if count <= inlineRows {
			head = append(head, rows...)
			continue
		}

		for number := range kind.pages(count) {
			from, to := kind.span(number, count)
			head = append(head, rows[from*size:][:keySize]...)
			batch.SetAhead(s.bucket, pageID{height, kind, number}.key(), rows[from*size:to*size])
		}
	}

	batch.Set(s.bucket, heightKey(headPrefix, height), head)
}

// deleteTables adds the deletion of a height's head and pages to a write batch.
func (s *Store) deleteTables(batch *storage.Batch, height uint64) error {
	batch.Delete(s.bucket, heightKey(headPrefix, height))
	return s.deletePrefix(batch, heightKey(pagePrefix, height))
}

// deletePrefix adds the deletion of all keys with a prefix to a write batch.
func (s *Store) deletePrefix(batch *storage.Batch, prefix []byte) error {
	return s.bucket.Scan(storage.Range{Prefix: prefix, KeysOnly: true}, func(key, _ []byte) bool {
		batch.Delete(s.bucket, key)
		return true
	})
}

// HasTables reports whether the history of a height is stored as tables. PruneHeight needs no wallets for such a
// height.
func (s *Store) HasTables(height uint64) (bool, error) {
	return s.bucket.Has(heightKey(headPrefix, height))
}

// page returns a head or a page, or nil. The caller must not change it.
func (s *Store) page(id pageID) ([]byte, error) {
	if data, ok := s.index.pages.Get(id); ok {
		return data, nil
	}

	data, err := s.bucket.Get(id.key())
	if data != nil && !s.uncached {
		s.index.pages.Add(id, data)
	}
	return data, err
}

// A table reads one table of a height. The zero value is empty.
type table struct {
	store  *Store
	height uint64
	kind   tableKind
	rows   int
	head   []byte // head has the rows of a short table, and otherwise the first key of each page.
}

// table returns a table of a height. It is empty if the height has no tables, or is a gap.
func (s *Store) table(height uint64, kind tableKind) (table, error) {
	damaged, err := s.damaged()
	if _, marked := slices.BinarySearch(damaged, height); err != nil || marked || height < s.index.floor.Load() {
		return table{}, err
	}

	head, err := s.page(pageID{height: height, kind: tableKinds})
	if err != nil || head == nil {
		return table{}, err
	}

	rows, part, ok := parseHead(head, kind)
	if !ok {
		return table{}, fmt.Errorf("%w: the head of height %d does not decode", storage.ErrCorrupted, height)
	}
	return table{store: s, height: height, kind: kind, rows: rows, head: part}, nil
}

// parseHead returns the number of rows of one table, and its part of a head.
func parseHead(head []byte, want tableKind) (rows int, part []byte, ok bool) {
	for kind := range want + 1 {
		if kind == traitTable && len(head) == 0 {
			return 0, nil, true
		}
		if len(head) < 4 {
			return 0, nil, false
		}

		rows, head = int(binary.BigEndian.Uint32(head)), head[4:]
		size, keySize := kind.sizes()

		n := rows * size
		if rows > inlineRows {
			n = kind.pages(rows) * keySize
		}
		if rows < 0 || n > len(head) {
			return 0, nil, false
		}

		part, head = head[:n], head[n:]
	}
	return rows, part, true
}

// page returns the rows of a page, and the position of the first.
func (t table) page(number int) (rows []byte, first int, err error) {
	if t.rows <= inlineRows {
		return t.head, 0, nil
	}

	if rows, err = t.store.page(pageID{t.height, t.kind, number}); err != nil {
		return nil, 0, err
	}

	size, _ := t.kind.sizes()
	from, to := t.kind.span(number, t.rows)
	if len(rows) == (to-from)*size {
		return rows, from, nil
	}

	if has, err := t.store.HasTables(t.height); err != nil {
		return nil, 0, err
	} else if !has {
		return nil, 0, errPruned
	}
	return nil, 0, fmt.Errorf("%w: a page of height %d is missing or incomplete", storage.ErrCorrupted, t.height)
}

// row returns the row at a position.
func (t table) row(position int) ([]byte, error) {
	if position >= t.rows {
		return nil, fmt.Errorf("%w: height %d has no row %d", storage.ErrCorrupted, t.height, position)
	}

	rows, first, err := t.page(min(position/t.kind.pageRows(), t.kind.pages(t.rows)-1))
	if err != nil {
		return nil, err
	}

	size, _ := t.kind.sizes()
	return rows[(position-first)*size:][:size], nil
}

// search returns the position of the first row whose key is not below the given one.
func (t table) search(key []byte) (int, error) {
	size, keySize := t.kind.sizes()

	number := 0
	if t.rows > inlineRows {
		number = max(0, lowerBound(t.head, keySize, key)-1)
	}

	rows, first, err := t.page(number)
	return first + lowerBound(rows, size, key), err
}

// all returns a copy of all rows.
func (t table) all() (all []byte, err error) {
	for number := range t.kind.pages(t.rows) {
		rows, _, err := t.page(number)
		if err != nil {
			return nil, err
		}

		all = append(all, rows...)
	}
	return all, nil
}

// find returns the row of a height's table that has a key, and its position. The row is nil if there is none, or
// if the height is a gap now.
func (s *Store) find(height uint64, kind tableKind, key []byte) (row []byte, position int, err error) {
	t, err := s.table(height, kind)
	if err == nil {
		position, err = t.search(key)
	}
	if err == nil && position < t.rows {
		row, err = t.row(position)
	}
	if !bytes.HasPrefix(row, key) {
		return nil, 0, s.orGap(height, err)
	}
	return row, position, nil
}

// lowerBound returns the number of sorted rows that begin with less than a key.
func lowerBound(rows []byte, size int, key []byte) int {
	return sort.Search(len(rows)/size, func(i int) bool { return bytes.Compare(rows[i*size:][:len(key)], key) >= 0 })
}
