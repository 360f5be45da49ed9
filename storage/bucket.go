package storage

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/dgraph-io/badger/v4"
)

const (
	maxBucketName = 16           // bytes; names are part of every key
	separator     = "\x00"       // ends a bucket's name, which cannot contain it, so no bucket's prefix is a prefix of another's
	systemMark    = '!'          // begins the store's own keys; bucket names and datastore keys ('/') never begin with it
	maxKey        = 64 << 10 / 2 // Badger refuses keys above 65,000 bytes; half leaves room for the prefix
)

// Bucket is a named part of the store. It satisfies ledger.Store with Get and Iterate.
type Bucket struct {
	store  *Store
	name   string
	prefix []byte
}

// Name returns the bucket's name.
func (b *Bucket) Name() string { return b.name }

func (b *Bucket) key(key []byte) []byte {
	out := make([]byte, 0, len(b.prefix)+len(key))
	return append(append(out, b.prefix...), key...)
}

// Get returns a copy of the value, nil if the key is absent. A present, empty value is not nil.
func (b *Bucket) Get(key []byte) ([]byte, error) {
	if value, found := b.store.deferred.lookUp(b.prefix, key); found {
		return value, nil
	}

	snap, err := b.store.Snapshot()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", b.name, err)
	}
	defer snap.Close()
	return snap.Get(b, key)
}

// Has reports whether the key is present.
func (b *Bucket) Has(key []byte) (bool, error) {
	value, err := b.Get(key)
	return value != nil, err
}

// Iterate visits the keys with the prefix in byte order until fn returns false. It sees the store as of the start of the
// call; fn may keep the slices and may write.
func (b *Bucket) Iterate(prefix []byte, fn func(key, value []byte) bool) error {
	return b.Scan(Range{Prefix: prefix}, fn)
}

// IterateFrom is Iterate without the keys below from, which has the prefix too.
func (b *Bucket) IterateFrom(prefix, from []byte, fn func(key, value []byte) bool) error {
	return b.Scan(Range{Prefix: prefix, From: from}, fn)
}

// Scan is Iterate with a start key and a direction.
func (b *Bucket) Scan(r Range, fn func(key, value []byte) bool) error {
	snap, waiting, err := b.store.snapshotWithDeferred()
	if err != nil {
		return fmt.Errorf("read %s: %w", b.name, err)
	}
	defer snap.Close()
	return snap.scanWith(newestIn(waiting, b, r), b, r, fn)
}

// Set writes one key. With Durable it returns once the write survives a loss of power.
func (b *Bucket) Set(key, value []byte, how Durability) error {
	batch := b.store.Batch()
	batch.Set(b, key, value)
	return batch.Commit(how)
}

// Delete removes one key.
func (b *Bucket) Delete(key []byte, how Durability) error {
	batch := b.store.Batch()
	batch.Delete(b, key)
	return batch.Commit(how)
}

// Range selects the keys of a bucket to visit.
type Range struct {
	Prefix   []byte // only keys that begin with it
	From     []byte // first key to visit, inclusive, within Prefix; in reverse the largest key to visit
	Reverse  bool
	KeysOnly bool // values are nil
}

// Snapshot is a consistent view of the store at one moment. It must be closed: old versions stay on disk until then.
type Snapshot struct {
	store *Store
	txn   *badger.Txn

	medium MediumView // medium replaces txn in a store on a Medium.
}

// Snapshot opens a view of the present state. Each batch is in it wholly or not at all.
func (s *Store) Snapshot() (*Snapshot, error) {
	if err := s.acquire(); err != nil {
		return nil, err
	}
	if s.medium != nil {
		return &Snapshot{store: s, medium: s.medium.View()}, nil
	}

	s.view.RLock()
	txn := s.db.NewTransaction(false)
	s.view.RUnlock()
	return &Snapshot{store: s, txn: txn}, nil
}

// Close ends the snapshot. It must be called exactly once.
func (n *Snapshot) Close() {
	if n.txn != nil {
		n.txn.Discard()
	}
	n.store.users.Done()
}

// Get is Bucket.Get on the snapshot.
func (n *Snapshot) Get(b *Bucket, key []byte) ([]byte, error) {
	value, err := n.value(b.key(key))
	n.store.traffic.read(value)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", b.name, err)
	}
	return value, nil
}

func get(txn *badger.Txn, key []byte) ([]byte, error) {
	item, err := txn.Get(key)
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return valueOf(item)
}

// Scan is Bucket.Scan on the snapshot.
func (n *Snapshot) Scan(b *Bucket, r Range, fn func(key, value []byte) bool) error {
	if n.medium != nil {
		return n.scanMedium(b, r, fn)
	}

	prefix := b.key(r.Prefix)
	opt := badger.DefaultIteratorOptions
	opt.Prefix, opt.Reverse, opt.PrefetchValues = prefix, r.Reverse, false
	opt.AllVersions = r.Reverse // see newest
	it := n.txn.NewIterator(opt)
	defer it.Close()
	n.store.traffic.read(nil)

	var previous []byte
	for it.Seek(seekKey(b, r, prefix)); it.ValidForPrefix(prefix); it.Next() {
		if bytes.Equal(it.Item().Key(), previous) {
			continue
		}
		previous = append(previous[:0], it.Item().Key()...)

		item, err := n.newest(it.Item(), r)
		if errors.Is(err, badger.ErrKeyNotFound) {
			continue
		}

		var value []byte
		if err == nil && !r.KeysOnly {
			value, err = valueOf(item)
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", b.name, err)
		}

		n.store.traffic.read(value)
		if !fn(bytes.Clone(previous[len(b.prefix):]), value) {
			return nil
		}
	}

	return nil
}

// newest returns the version of a scanned key that counts. In reverse, Badger would choose versions beyond the prefix
// too, and pass every deleted key and old version there until it has two live keys. So such a scan takes all versions.
func (n *Snapshot) newest(scanned *badger.Item, r Range) (*badger.Item, error) {
	if !r.Reverse {
		return scanned, nil
	}
	return n.txn.Get(scanned.Key())
}

// seekKey returns the key where a scan begins. In reverse and without From it lies past every key with the prefix.
func seekKey(b *Bucket, r Range, prefix []byte) []byte {
	switch {
	case r.From != nil:
		return b.key(r.From)
	case r.Reverse:
		past := append([]byte{}, prefix...)
		for range maxKey / 8 {
			past = append(past, 0xff)
		}
		return past
	}
	return prefix
}
