package compaction

import (
	"bytes"
	"sort"

	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
)

// compareKeys orders two keys whatever their versions are.
func compareKeys(a, b []byte) int { return bytes.Compare(y.ParseKey(a), y.ParseKey(b)) }

// A keyRange has the keys from first to last, both included.
type keyRange struct{ first, last []byte }

// rangeOf returns the smallest range with the keys of one or more tables.
func rangeOf(tables ...*table.Table) keyRange {
	r := keyRange{first: tables[0].Smallest(), last: tables[0].Biggest()}

	for _, t := range tables[1:] {
		if compareKeys(t.Smallest(), r.first) < 0 {
			r.first = t.Smallest()
		}

		if compareKeys(t.Biggest(), r.last) > 0 {
			r.last = t.Biggest()
		}
	}

	return r
}

// from returns the sorted tables that do not end before a key.
func from(sorted []*table.Table, key []byte) []*table.Table {
	return sorted[sort.Search(len(sorted), func(i int) bool { return compareKeys(sorted[i].Biggest(), key) >= 0 }):]
}

// among returns the sorted tables that overlap the range.
func (r keyRange) among(sorted []*table.Table) []*table.Table {
	sorted = from(sorted, r.first)

	return sorted[:sort.Search(len(sorted), func(i int) bool { return compareKeys(sorted[i].Smallest(), r.last) > 0 })]
}

func sizeOf(tables ...*table.Table) (size uint64) {
	for _, t := range tables {
		size += uint64(t.Size())
	}

	return size
}

// boundary returns the first key of the table with which sorted tables exceed span bytes, or nil if they do not. The
// first table always fits.
func boundary(sorted []*table.Table, span uint64) []byte {
	size := uint64(0)

	for i, t := range sorted {
		if size += sizeOf(t); size > span && i > 0 {
			return t.Smallest()
		}
	}

	return nil
}
