package storage

import (
	"errors"
	"fmt"
	"slices"

	"github.com/dgraph-io/badger/v4"
)

// Durability selects what a write waits for.
type Durability bool

// A Buffered write survives the end of the process, including kill -9; a Durable write also survives a loss of power.
// Badger flushes the bytes of both. Durable also waits for the directory entries of new logs.
const (
	Buffered Durability = false
	Durable  Durability = true
)

type op struct {
	key, value []byte // the key includes the bucket's prefix; a nil value deletes
}

// Batch collects writes to any buckets and of any size. Commit makes all of them visible at once, or none. A batch is for one
// goroutine and one Commit.
type Batch struct {
	store *Store
	parts [][]byte // the writes as the journal holds them, which takes a third of the memory that a slice for each key and value would
	count int
	key   []byte // room for a key with its prefix
	err   error
	frees bool // it may use a part of the space that other writes leave

	ahead  []op // ahead are the writes of SetAhead.
	drafts []ownedDraft
}

// Batch returns an empty batch.
func (s *Store) Batch() *Batch { return &Batch{store: s} }

// FreeingBatch returns an empty batch for writes that delete far more than they add. A disk that is too full for others still takes it.
func (s *Store) FreeingBatch() *Batch { return &Batch{store: s, frees: true} }

// Set writes a value. The batch copies key and value.
func (t *Batch) Set(b *Bucket, key, value []byte) {
	if value == nil {
		value = []byte{}
	}
	t.add(b, key, value)
}

// setKey writes a value under a key that belongs to no bucket.
func (t *Batch) setKey(key, value []byte) {
	if value == nil {
		value = []byte{}
	}
	t.put(key, value)
}

// Delete removes a key, which need not be present.
func (t *Batch) Delete(b *Bucket, key []byte) { t.add(b, key, nil) }

func (t *Batch) add(b *Bucket, key, value []byte) {
	switch {
	case b.store != t.store:
		t.err = errors.New("the bucket belongs to another store than the batch")
	case len(key) > maxKey:
		t.err = fmt.Errorf("a key of %d bytes in %s: at most %d", len(key), b.name, maxKey)
	}
	t.key = append(append(t.key[:0], b.prefix...), key...)
	t.put(t.key, value)
}

func (t *Batch) put(key, value []byte) {
	switch n := len(t.parts); {
	case n == 0:
		t.parts = [][]byte{nil} // most batches are small
	case len(t.parts[n-1]) >= journalPart:
		t.parts = append(t.parts, make([]byte, 0, journalPart+valueThreshold))
	}

	last := &t.parts[len(t.parts)-1]
	if need := len(key) + len(value); cap(*last)-len(*last) < need {
		*last = slices.Grow(*last, need+len(*last)) // append grows a large slice by a quarter only, and would copy it many times
	}
	*last = appendOp(*last, op{key, value})
	t.count++
}

// Len returns the number of collected writes. A draft counts as one.
func (t *Batch) Len() int { return t.count + len(t.drafts) }

// Commit writes the batch.
func (t *Batch) Commit(how Durability) error {
	if len(t.drafts) > 0 {
		return t.commitDrafts(how)
	}

	err := t.write(how)
	if err != nil && t.err == nil {
		t.store.failures.Add(1)
	}
	return err
}

func (t *Batch) write(how Durability) error {
	if t.err != nil {
		return fmt.Errorf("write a batch: %w", t.err)
	}
	if t.count == 0 {
		return nil
	}

	s := t.store
	if err := t.acquire(); err != nil {
		return fmt.Errorf("write a batch: %w", err)
	}
	defer s.users.Done()

	err := t.commitAtOnce()
	if errors.Is(err, badger.ErrTxnTooBig) {
		if err = s.commitEach(t.ahead); err == nil { // the journal flushes them before its commit record
			err = s.commitLarge(t.parts)
		}
	}
	if err == nil && how == Durable {
		err = s.flush()
	}
	if err != nil {
		return fmt.Errorf("write a batch of %d: %w", t.count, err)
	}

	return nil
}

// acquire registers a user of the store, unless the store is closed or has no room for the batch.
func (t *Batch) acquire() error {
	if t.frees {
		return t.store.acquireFreeing()
	}
	return t.store.acquireWrite()
}

// commitAtOnce writes the batch as one Badger transaction. If it does not fit it writes nothing and returns ErrTxnTooBig.
func (t *Batch) commitAtOnce() (err error) {
	ops := slices.Clip(t.ahead)
	size := int64(0)
	for _, part := range t.parts {
		before := len(ops)
		if ops, err = appendOps(ops, part); err != nil {
			return err
		}

		for _, o := range ops[before:] {
			size += int64(o.treeSize())
		}
		if t.store.medium == nil && size >= t.store.db.MaxBatchSize() {
			return badger.ErrTxnTooBig // as Badger would, but only after it has taken a megabyte of them
		}
	}
	return t.store.commitSmall(ops)
}

// commitSmall writes ops as one Badger transaction, after the deferred writes.
func (s *Store) commitSmall(ops []op) error {
	s.view.RLock()
	defer s.view.RUnlock()
	return s.commitAfterDeferred(ops)
}

func (s *Store) commit(ops []op) error {
	if len(ops) == 0 {
		return nil
	}

	s.commits.Add(1)
	if s.medium != nil {
		return s.medium.Write(pairsOf(ops))
	}

	txn := s.db.NewTransaction(true)
	defer txn.Discard()
	for _, o := range ops {
		if err := o.write(txn); err != nil {
			return err
		}
	}
	if err := txn.Commit(); isShortage(err) { // Badger could not begin a value log, and has changed no key.
		return cannotGrow(err)
	} else if err != nil {
		return err
	}
	s.traffic.wrote(ops)
	return nil
}

// treeSize returns the bytes that count against the size of a transaction. A value in the value log does not.
func (o op) treeSize() int {
	if len(o.value) >= valueThreshold {
		return len(o.key)
	}
	return len(o.key) + len(o.value)
}

func (o op) write(txn *badger.Txn) error {
	if o.value == nil {
		return txn.Delete(o.key)
	}
	return txn.Set(o.key, o.value)
}
