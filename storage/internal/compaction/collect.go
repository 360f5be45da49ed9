package compaction

import (
	"slices"

	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
)

// A collection of the value log writes values again under their old versions, also those that a deletion hides. Such a
// value then lies above its deletion, and would come back if a merge dropped that.

// CollectValueLog rewrites one value log of which a share is dead. Merges meanwhile keep all deletions.
// Calls must not overlap.
func (c *Compactor) CollectValueLog(deadShare float64) error {
	c.setCollecting(true) // This waits for the running merge.
	defer c.setCollecting(false)

	return c.cfg.DB.RunValueLogGC(deadShare)
}

func (c *Compactor) setCollecting(isCollecting bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.tree.isCollecting = isCollecting
}

// An overhang is the entries above the lower level of a change, other than its inputs.
type overhang struct{ y.Iterator }

func (t tree) overhangOf(c change) overhang {
	all := t.memtables() // They come first, since a flush can move one to level 0.

	for level := range c.to {
		tables := slices.DeleteFunc(t.tables(level), func(t *table.Table) bool { return slices.Contains(c.upper, t) })
		if level > 0 {
			all = append(all, table.NewConcatIterator(tables, table.NOCACHE))

			continue
		}

		for _, t := range tables {
			all = append(all, t.NewIterator(table.NOCACHE))
		}
	}

	o := overhang{Iterator: table.NewMergeIterator(all, false)}
	o.Rewind()

	return o
}

// hasOlder reports whether a key is there with its version or an older one. The keys must come in ascending order.
func (o overhang) hasOlder(key []byte) bool {
	if o.Valid() && y.CompareKeys(o.Key(), key) < 0 {
		o.Seek(key)
	}

	return o.Valid() && y.SameKey(o.Key(), key)
}
