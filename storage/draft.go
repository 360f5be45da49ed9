package storage

import (
	"errors"
	"fmt"
)

// LargeValue is the size, in bytes, from which a value is written once. Compaction copies smaller ones repeatedly.
const LargeValue = valueThreshold

// A Draft collects records whose stored form depends on all of them, such as the rows of a sorted table.
type Draft interface {
	// Commit adds the draft's writes to its batch and calls commit, which writes the batch. It returns commit's error.
	Commit(batch *Batch, commit func() error) error
}

type ownedDraft struct {
	owner any
	Draft
}

// Draft returns the draft that an owner has in the batch. The owner's first call creates it.
func (t *Batch) Draft(owner any, create func() Draft) Draft {
	for _, d := range t.drafts {
		if d.owner == owner {
			return d.Draft
		}
	}

	d := create()
	t.drafts = append(t.drafts, ownedDraft{owner, d})
	return d
}

func (t *Batch) commitDrafts(how Durability) error {
	first := t.drafts[0]
	t.drafts = t.drafts[1:]
	return first.Commit(t, func() error { return t.Commit(how) })
}

// SetAhead writes a value that is only found through other writes of the batch. It is stored no later than they are,
// and may be stored without them. In return the journal of a large batch holds no copy of it. The batch keeps the
// value, which must not be changed afterwards.
func (t *Batch) SetAhead(b *Bucket, key, value []byte) {
	switch {
	case b.store != t.store:
		t.err = errors.New("the bucket belongs to another store than the batch")
	case len(key) > maxKey:
		t.err = fmt.Errorf("a key of %d bytes in %s: at most %d", len(key), b.name, maxKey)
	case value == nil:
		value = []byte{}
	}

	t.ahead = append(t.ahead, op{b.key(key), value})
	t.count++
}
