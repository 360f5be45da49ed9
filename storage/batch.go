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
	ops   []op
	err   error
	frees bool // it may use a part of the space that other writes leave
}

// Batch returns an empty batch.
func (s *Store) Batch() *Batch { return &Batch{store: s} }

// FreeingBatch returns an empty batch for writes that delete far more than they add. A disk that is too full for others still takes it.
func (s *Store) FreeingBatch() *Batch { return &Batch{store: s, frees: true} }

// Set writes a value. The batch retains key and value: they must not change before Commit returns.
func (t *Batch) Set(b *Bucket, key, value []byte) {
	if value == nil {
		value = []byte{}
	}
	t.add(b, key, value)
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
	t.put(b.key(key), value)
}

func (t *Batch) put(key, value []byte) {
	t.ops = append(t.ops, op{key, value})
}

// Grow makes room for n more writes.
func (t *Batch) Grow(n int) { t.ops = slices.Grow(t.ops, n) }

// Len returns the number of collected writes.
func (t *Batch) Len() int { return len(t.ops) }

// Commit writes the batch.
func (t *Batch) Commit(how Durability) error {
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
	if len(t.ops) == 0 {
		return nil
	}

	s := t.store
	acquire := s.acquireWrite
	if t.frees {
		acquire = s.acquireFreeing
	}
	if err := acquire(); err != nil {
		return fmt.Errorf("write a batch: %w", err)
	}
	defer s.users.Done()

	err := s.commitSmall(t.ops)
	if errors.Is(err, badger.ErrTxnTooBig) {
		err = s.commitLarge(t.ops)
	}
	if err == nil && how == Durable {
		err = s.flush()
	}
	if err != nil {
		return fmt.Errorf("write a batch of %d: %w", len(t.ops), err)
	}

	return nil
}

// commitSmall writes ops as one Badger transaction. If they do not fit it writes nothing and returns ErrTxnTooBig.
func (s *Store) commitSmall(ops []op) error {
	size := 0
	for _, o := range ops {
		if size += len(o.key); len(o.value) < valueThreshold {
			size += len(o.value)
		}
	}
	if int64(size) >= s.db.MaxBatchSize() {
		return badger.ErrTxnTooBig // as Badger would, but only after it has taken a megabyte of them
	}

	s.view.RLock()
	defer s.view.RUnlock()
	return s.commit(ops)
}

func (s *Store) commit(ops []op) error {
	txn := s.db.NewTransaction(true)
	defer txn.Discard()
	for _, o := range ops {
		if err := o.write(txn); err != nil {
			return err
		}
	}
	return txn.Commit()
}

func (o op) write(txn *badger.Txn) error {
	if o.value == nil {
		return txn.Delete(o.key)
	}
	return txn.Set(o.key, o.value)
}
