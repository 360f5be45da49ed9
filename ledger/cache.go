package ledger

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/internal/seek"
	"github.com/phantom-paradox/paradox/ledger/internal/rows"
	"github.com/phantom-paradox/paradox/network"
)

// CacheSize is a size for [NewCache] that holds at least 20,000 wallets. A wallet that pays has three values: its
// account, its entry and its nonce window.
const CacheSize = 1 << 16

// valueBytes is the memory that NewCache allows for a value with its key.
const valueBytes = 128

// A Cache is a Store that remembers the values of the Store below, and which keys that lacks. When it is full, it
// keeps what was used last. It is exact: Get returns what the Store below holds, as long as Update or Invalidate is
// called after every write to it. It is safe for concurrent use.
type Cache struct {
	below Store
	keys  *keyPacker

	mu sync.Mutex
	// rows has the values of each row as a list, by their places (cachekey.go).
	rows *rows.Table
	// writes counts the writes. A row that was read before the last one may be old, so it is not kept.
	writes uint64
}

// NewCache returns an empty cache of a Store, with the memory for about size values.
func NewCache(below Store, size int) (*Cache, error) {
	if size < 1 {
		return nil, fmt.Errorf("a cache of %d values: the size must be positive", size)
	}
	return &Cache{below: below, keys: &keyPacker{}, rows: rows.New(min(size, math.MaxInt/valueBytes) * valueBytes)}, nil
}

// LoadCache returns a cache of at most limit bytes, which it fills from a Store that must not change meanwhile.
// As long as the whole state fits, Get never reads the Store. A wallet with one mint takes 166 bytes.
//
// What cannot be read now is left to the Get that needs it, which reports the error.
func LoadCache(f *network.File, below Store, limit int) *Cache {
	c := &Cache{below: below, keys: &keyPacker{}, rows: rows.New(limit)}
	for _, m := range f.Mints[:min(len(f.Mints), maxCodedMints)] {
		c.keys.mints = append(c.keys.mints, m.Mint)
	}

	var (
		buf     keyBuffer
		current []byte
		row     rows.List
	)

	fits := true
	err := below.Iterate(nil, func(key, value []byte) bool {
		name, place := c.keys.pack(&buf, key)
		if len(row) > 0 && !bytes.Equal(name, current) {
			fits = c.rows.Add(current, row)
			row = row[:0]
		}

		current = append(current[:0], name...)
		row = row.Append(place, value)

		return fits
	})

	if err == nil && fits && (len(row) == 0 || c.rows.Add(current, row)) {
		c.rows.MarkWhole()
	}

	return c
}

// Size returns the bytes that the cache holds.
func (c *Cache) Size() int {
	c.mu.Lock()
	defer c.mu.Unlock()

	return c.rows.Size()
}

// Get implements Store.
func (c *Cache) Get(key []byte) (value []byte, err error) {
	var buf keyBuffer

	name, place := c.keys.pack(&buf, key)
	err = c.visitRow(key, name, func(row rows.List) { value = bytes.Clone(row.Get(place)) })

	return value, err
}

// Iterate implements Store. The sessions and the nonce windows of a wallet, which admission reads, come from the cache.
func (c *Cache) Iterate(prefix []byte, fn func(key, value []byte) bool) error {
	name := listPrefix(prefix)
	if name == nil {
		return c.below.Iterate(prefix, fn)
	}

	var row rows.List
	if err := c.visitRow(prefix, name, func(held rows.List) { row = slices.Clone(held) }); err != nil {
		return err
	}

	var found []Change

	for len(row) > 0 {
		place, value, rest := row.Next()
		if key := c.keys.unpack(name, place); bytes.HasPrefix(key, prefix) {
			found = append(found, Change{Key: key, Value: slices.Clip(value)})
		}

		row = rest
	}

	slices.SortFunc(found, func(a, b Change) int { return bytes.Compare(a.Key, b.Key) })

	for _, pair := range found {
		if !fn(pair.Key, pair.Value) {
			break
		}
	}

	return nil
}

// IterateFrom is Iterate without the keys below from, which has the prefix too.
func (c *Cache) IterateFrom(prefix, from []byte, fn func(key, value []byte) bool) error {
	if listPrefix(prefix) == nil {
		return seek.From(c.below, prefix, from, fn)
	}

	return c.Iterate(prefix, seek.Skipping(from, fn))
}

// visitRow passes the row of a key to visit, which must not keep it. It reads the row if memory lacks it.
func (c *Cache) visitRow(key, name []byte, visit func(rows.List)) error {
	c.mu.Lock()
	writes := c.writes
	held, known := c.rows.Get(name)
	if known {
		visit(held)
	}
	c.mu.Unlock()

	if known {
		return nil
	}

	row, err := c.readRow(key)
	if err != nil {
		return err
	}

	visit(row)

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.writes == writes {
		c.rows.Put(name, row)
	}

	return nil
}

// readRow reads the row of a key from the Store below.
func (c *Cache) readRow(key []byte) (row rows.List, err error) {
	if prefix := listPrefix(key); prefix != nil {
		err = c.below.Iterate(prefix, func(key, value []byte) bool {
			_, place := c.keys.pack(new(keyBuffer), key)
			row = row.Append(place, value)

			return true
		})

		return row, err
	}

	value, err := c.below.Get(key)
	if value != nil {
		row = row.Append(nil, value)
	}

	return row, err
}

// Update takes over changes that were written to the Store below.
func (c *Cache) Update(changes []Change) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.writes++

	var (
		buf keyBuffer
		row rows.List
	)

	for _, change := range changes {
		name, place := c.keys.pack(&buf, change.Key)
		row = row[:0]

		if listPrefix(change.Key) != nil {
			old, known := c.rows.Get(name)
			if !known {
				continue
			}

			row = row.AppendWithout(old, place)
		}

		if change.Value != nil {
			row = row.Append(place, change.Value)
		}

		c.rows.Put(name, row)
	}
}

// Invalidate forgets the keys of changes that were written to the Store below. The next Get reads them there.
func (c *Cache) Invalidate(changes []Change) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.writes++

	for _, change := range changes {
		name, _ := c.keys.pack(new(keyBuffer), change.Key)
		c.rows.Forget(name)
	}
}
