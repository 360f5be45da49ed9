package compaction

import (
	"cmp"
	"slices"

	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
)

// A new table ends early once it has minEntries entries and lies above wideTables tables of the next level, because
// its own merge will rewrite those. With fewer entries the level would get very many files.
const (
	minEntries = 5000
	wideTables = 10
)

// plan returns the next merge of a level that has tables into a deeper one. It takes the oldest table, and in level 0
// also its successors as long as they overlap.
func (t tree) plan(from, to int) change {
	tables := t.tables(from)
	upper := tables[:1]

	if from > 0 {
		byAge := func(a, b *table.Table) int { return cmp.Compare(a.MaxVersion(), b.MaxVersion()) }
		upper = []*table.Table{slices.MinFunc(tables, byAge)}
	}

	for n := 1; from == 0 && n < len(tables) && len(rangeOf(upper...).among(tables[n:n+1])) > 0; n++ {
		upper = tables[:n+1]
	}

	return change{from: from, to: to, upper: upper, lower: rangeOf(upper...).among(t.tables(to))}
}

// merge writes the entries of a change's tables to the lower level, without those that no reader can see.
func (t tree) merge(c change) error {
	s := sieve{horizon: t.horizon(), keepsDeletions: t.isCollecting, dead: map[uint32]int64{}}

	keys := rangeOf(c.inputs()...)
	for level := c.to + 1; level < t.db.Opts().MaxLevels; level++ {
		s.keepsDeletions = s.keepsDeletions || len(keys.among(t.tables(level))) > 0
	}

	if !s.keepsDeletions {
		s.above = t.overhangOf(c)
		defer s.above.Close()
	}

	if err := t.replace(c, func(out *output) error { return s.pour(c, out, t.tables(c.to+1)) }); err != nil {
		return err
	}

	counter := t.deadCounter()
	for log, bytes := range s.dead {
		counter.Update(log, bytes)
	}

	return nil
}

// A sieve decides which entries of a merge stay.
type sieve struct {
	// horizon is a version that every reader sees. Of a key's versions up to it, only the newest can be read.
	horizon uint64
	// keepsDeletions is set if a deeper level or a running collection may have the same keys, which must stay hidden.
	keepsDeletions bool
	// above has the values that a collection has moved, whose deletions must stay too. It is unset if all stay.
	above overhang
	// dead counts the bytes of the dropped values by their value log.
	dead map[uint32]int64
}

// pour writes the entries that stay. All versions of a key go to one table. next are the tables below the new ones.
func (s sieve) pour(c change, out *output, next []*table.Table) error {
	it := c.entries()
	defer it.Close()

	var key, far []byte // far is the key from which the current table is too wide.

	for it.Rewind(); it.Valid(); {
		key = append(key[:0], it.Key()...)

		if out.isFull() || (out.entries >= minEntries && far != nil && compareKeys(key, far) >= 0) {
			if err := out.endTable(); err != nil {
				return err
			}
		}

		if out.entries == 0 {
			far = nil
			if below := from(next, key); len(below) > wideTables {
				far = below[wideTables].Smallest()
			}
		}

		s.pourVersions(it, key, out)
	}

	return nil
}

// pourVersions passes over all versions of a key, from the newest to the oldest.
func (s sieve) pourVersions(it y.Iterator, key []byte, out *output) {
	for isHidden := false; it.Valid() && y.SameKey(it.Key(), key); it.Next() {
		v := it.Value()
		isSeenByAll := y.ParseTs(it.Key()) <= s.horizon
		isNeedless := isSeenByAll && v.Meta&isDeletion != 0 && !s.keepsDeletions && !s.above.hasOlder(it.Key())

		if !isHidden && !isNeedless {
			out.add(it.Key(), v)
		} else if p := pointerOf(v); p.size > 0 {
			s.dead[p.log] += int64(p.size)
		}

		isHidden = isSeenByAll
	}
}

// entries iterates over the tables of a change. If two have the same version of a key, the newer table wins: a
// collection of the value log has then moved the value.
func (c change) entries() y.Iterator {
	var newestFirst []y.Iterator
	for _, t := range slices.Backward(c.upper) {
		newestFirst = append(newestFirst, t.NewIterator(table.NOCACHE))
	}

	return table.NewMergeIterator(append(newestFirst, table.NewConcatIterator(c.lower, table.NOCACHE)), false)
}
