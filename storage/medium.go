package storage

import (
	"fmt"
	"iter"
	"math"

	"github.com/phantom-paradox/paradox/internal/groupcommit"
)

// A Medium holds the keys of a store in the place of Badger and its directory. It lets a simulator run the parts
// of a node in memory, and decide which writes survive a crash.
type Medium interface {
	// Write applies all pairs of a key and a value, or none. A nil value deletes. It may keep the slices.
	Write(pairs iter.Seq2[[]byte, []byte]) error
	// Flush makes the writes so far durable.
	Flush() error
	// View returns the present keys. Later writes do not change it.
	View() MediumView
}

// A MediumView is a Medium at one moment. The caller may keep and change the slices that it gets.
type MediumView interface {
	// Get returns the value of a key, or nil.
	Get(key []byte) []byte
	// Scan visits the keys of a range until fn returns false. The range's keys include the name of the bucket.
	Scan(r Range, fn func(key, value []byte) bool)
}

// A FallibleView is a MediumView whose reads can fail.
type FallibleView interface {
	MediumView
	// BeforeRead is called before each Get and Scan. An error takes the place of that read.
	BeforeRead() error
}

// A BoundedMedium is a Medium that can fill. Its store leaves DefaultMinFree, as on a large volume.
type BoundedMedium interface {
	Medium
	// FreeBytes is called before each write.
	FreeBytes() uint64
}

// OpenOn returns a store on a medium. It has buckets, batches and snapshots, starts no goroutine and needs no Close.
// It has no directory, so it supports neither IPFS nor Usage, Verify and the reclaiming of space.
// Deferred writes wait for the next commit, however long that takes.
func OpenOn(m Medium) *Store {
	o := Options{MinFree: DefaultMinFree, volume: math.MaxInt64}
	o.free = func(string) (uint64, error) {
		if bounded, ok := m.(BoundedMedium); ok {
			return bounded.FreeBytes(), nil
		}

		return math.MaxInt64, nil
	}
	o.MaxDelay = math.MaxInt64
	o = o.withDefaults("")

	return &Store{
		opts: o, log: o.Logger, medium: m, space: &freeSpace{min: o.MinFree, free: o.free},
		flushes: groupcommit.New(func([]struct{}) error { return m.Flush() }),
	}
}

// pairsOf returns the keys and values of ops.
func pairsOf(ops []op) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		for _, o := range ops {
			if !yield(o.key, o.value) {
				return
			}
		}
	}
}

// scanMedium is Scan for a store on a medium.
func (n *Snapshot) scanMedium(b *Bucket, r Range, fn func(key, value []byte) bool) error {
	if err := beforeRead(n.medium); err != nil {
		return fmt.Errorf("read %s: %w", b.name, err)
	}

	r.Prefix = b.key(r.Prefix)
	if r.From != nil {
		r.From = b.key(r.From)
	}
	n.medium.Scan(r, func(key, value []byte) bool { return fn(key[len(b.prefix):], value) })

	return nil
}

func beforeRead(v MediumView) error {
	if fallible, ok := v.(FallibleView); ok {
		return fallible.BeforeRead()
	}

	return nil
}

// value returns the value of a whole key, or nil.
func (n *Snapshot) value(key []byte) ([]byte, error) {
	if n.medium == nil {
		return get(n.txn, key)
	}

	if err := beforeRead(n.medium); err != nil {
		return nil, err
	}

	return n.medium.Get(key), nil
}
