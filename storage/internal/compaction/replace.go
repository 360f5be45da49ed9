package compaction

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/dgraph-io/badger/v4/table"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// A change replaces tables by new ones in the level to.
type change struct {
	from, to int
	// upper are tables of the level from, the oldest first. lower are the sorted tables of a deeper level to that they
	// overlap.
	upper, lower []*table.Table
}

func (c change) inputs() []*table.Table { return slices.Concat(c.upper, c.lower) }

// replace makes a change, for which fill writes the new tables. It is the only place that removes a table of the
// database, and does so after all new tables, their names and the manifest's record are on disk. An error before the
// record leaves the database as it was, and a kill leaves unlisted files, which the next start deletes.
func (t tree) replace(c change, fill func(*output) error) error {
	old := c.inputs()
	for _, input := range old {
		if err := verify(input); err != nil {
			return fmt.Errorf("%s is damaged; restart the node, which repairs it or names the remedy: %w",
				input.Filename(), err)
		}
	}

	out := newOutput(t, c.to)
	filling := fill(out)

	created, err := out.finish()
	if err = cmp.Or(err, filling); err == nil {
		err = atomicfile.SyncDir(t.db.Opts().Dir)
	}

	if err != nil {
		return errors.Join(err, release(created))
	}

	if err := t.record(c.to, created, old); err != nil {
		return err // The manifest may list the old tables or the new ones, so all files stay.
	}

	// Readers go down the levels, so the entries reach the lower one before they leave the upper one.
	t.exchange(c.to, created, old)

	if c.from != c.to {
		t.exchange(c.from, nil, c.upper)
	}

	return release(old)
}

// verify checks all blocks of a table. An iterator takes a block that it cannot read for the table's end, and a copy
// would give wrong bytes a right checksum.
func verify(t *table.Table) (err error) {
	defer func() {
		if r := recover(); r != nil { // Badger trusts the lengths in a block.
			err = fmt.Errorf("a block cannot be read: %v", r)
		}
	}()

	return t.VerifyChecksum()
}

// release gives up a reference to each table. The last one deletes its file.
func release(tables []*table.Table) (err error) {
	for _, t := range tables {
		err = errors.Join(err, t.DecrRef())
	}

	return err
}
