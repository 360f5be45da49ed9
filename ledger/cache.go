package ledger

import (
	"bytes"
	"fmt"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
)

// CacheSize is the number of values that a node's Cache holds. A wallet that pays has three: its account,
// its entry and its nonce window. They take about 250 bytes each with their keys, so the largest cache
// has 16 MB, and always holds the 10,000 wallets that have paid last.
const CacheSize = 1 << 16

// cachedLists is the number of lists of a wallet's sessions or nonce windows that a Cache holds. Most have a few hundred bytes, the longest 20 kB.
const cachedLists = 1024

// A Cache is a Store that remembers the values that were read from the Store below, and that it has none.
// It is exact: Get returns what the Store below holds, as long as Update or Invalidate is called after
// every write to it. Absent keys have a bound of their own, so a stranger who asks for many unknown
// wallets does not displace those that pay. It is safe for concurrent use.
type Cache struct {
	below Store

	mu     sync.Mutex
	values shelf[byte]
	lists  shelf[Change] // by listPrefix, in the order of their keys
	// writes counts the writes. A value that was read before the last one may be old, so it is not kept.
	writes uint64
}

// A shelf has the cached results of one kind of read.
type shelf[E any] struct {
	present *generations[[]E]
	absent  *generations[[]E] // its values are nil
}

func newShelf[E any](size int) shelf[E] {
	return shelf[E]{newGenerations[[]E](size), newGenerations[[]E](size / 4)}
}

func (s shelf[E]) get(key []byte) ([]E, bool) {
	if v, ok := s.present.get(key); ok {
		return v, true
	}
	return s.absent.get(key)
}

func (s shelf[E]) put(key []byte, v []E) {
	if v == nil {
		s.present.remove(key)
		s.absent.put(key, nil)
	} else {
		s.absent.remove(key)
		s.present.put(key, v)
	}
}

func (s shelf[E]) remove(key []byte) {
	s.present.remove(key)
	s.absent.remove(key)
}

// NewCache returns a cache of a Store, which holds at most size values and a quarter as many absent keys.
func NewCache(below Store, size int) (*Cache, error) {
	if size < 1 {
		return nil, fmt.Errorf("a cache of %d values: the size must be positive", size)
	}
	return &Cache{below: below, values: newShelf[byte](size), lists: newShelf[Change](cachedLists)}, nil
}

// Get implements Store. Callers must not change the value.
func (c *Cache) Get(key []byte) ([]byte, error) { return readThrough(c, c.values, key, Store.Get) }

// readThrough returns what one of c's shelves holds for a key, or else reads it.
func readThrough[E any](c *Cache, s shelf[E], key []byte, read func(Store, []byte) ([]E, error)) ([]E, error) {
	c.mu.Lock()
	v, ok := s.get(key)
	writes := c.writes
	c.mu.Unlock()
	if ok {
		return v, nil
	}

	v, err := read(c.below, key)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && c.writes == writes {
		s.put(key, v)
	}
	return v, err
}

// Iterate implements Store. The sessions and the nonce windows of a wallet, which admission reads, come from the cache.
func (c *Cache) Iterate(prefix []byte, fn func(key, value []byte) bool) error {
	of := listPrefix(prefix)
	if of == nil {
		return c.below.Iterate(prefix, fn)
	}

	list, err := readThrough(c, c.lists, of, readList)
	if err != nil {
		return err
	}
	for _, row := range list {
		if bytes.HasPrefix(row.Key, prefix) && !fn(row.Key, row.Value) {
			break
		}
	}
	return nil
}

// listPrefix returns the kind and the wallet with which the key of a session or a window begins, and nil for other keys.
func listPrefix(key []byte) []byte {
	const size = 1 + len(intent.Key{})
	if len(key) < size || key[0] != kindSession && key[0] != kindWindow {
		return nil
	}
	return key[:size]
}

func readList(s Store, prefix []byte) (list []Change, err error) {
	err = s.Iterate(prefix, func(key, value []byte) bool {
		list = append(list, Change{Key: bytes.Clone(key), Value: bytes.Clone(value)})
		return true
	})
	return list, err
}

// Update takes over changes that were written to the Store below, since the wallets of one height are
// likely to be those of the next. Their values must not change afterwards.
func (c *Cache) Update(changes []Change) {
	c.written(changes, func(w Change) { c.values.put(w.Key, w.Value) })
}

// Invalidate forgets the keys of changes that were written to the Store below. The next Get reads them there.
func (c *Cache) Invalidate(changes []Change) {
	c.written(changes, func(w Change) { c.values.remove(w.Key) })
}

// written calls note for each change, and forgets the lists that the changes belong to.
func (c *Cache) written(changes []Change, note func(Change)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writes++
	for _, w := range changes {
		note(w)
		if list := listPrefix(w.Key); list != nil {
			c.lists.remove(list)
		}
	}
}
