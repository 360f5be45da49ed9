package ledger

import (
	"bytes"
	"fmt"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
)

// CacheSize is the number of values that a node's Cache holds. A wallet that pays has three: its account, its entry and its nonce window.
// They take about 400 bytes each with their keys, so the largest cache has 25 MB and serves 20,000 wallets.
const CacheSize = 1 << 16

// cachedLists is the number of lists of a wallet's sessions or nonce windows that a Cache holds. Most have a few hundred bytes, the longest 20 kB.
const cachedLists = 1024

// A Cache is a Store that remembers the values that were read from the Store below, and that it has none. It is exact: what Get returns is
// what the Store below holds, as long as Invalidate is called after every write to it. Keys that were asked for once make way first, so a
// stranger who asks for many unknown wallets does not displace those that pay. It is safe for concurrent use.
type Cache struct {
	below  Store
	values *lru.TwoQueueCache[string, []byte]   // nil values: absent keys
	lists  *lru.TwoQueueCache[string, []Change] // by listPrefix, in the order of their keys

	mu     sync.RWMutex
	writes uint64 // calls of Invalidate. A value that was read before the last one may be old, so it is not remembered.
}

// NewCache returns a cache of a Store, which holds at most size values.
func NewCache(below Store, size int) (*Cache, error) {
	values, err := lru.New2Q[string, []byte](size)
	if err != nil {
		return nil, fmt.Errorf("a cache of %d values: %w", size, err)
	}
	lists, err := lru.New2Q[string, []Change](cachedLists)
	if err != nil {
		return nil, fmt.Errorf("a cache of %d lists: %w", cachedLists, err)
	}
	return &Cache{below: below, values: values, lists: lists}, nil
}

// Get implements Store. Callers must not change the value.
func (c *Cache) Get(key []byte) ([]byte, error) {
	return readThrough(c, c.values, key, c.below.Get)
}

// readThrough returns what one of c's caches holds for a key, or else reads it.
func readThrough[V any](c *Cache, cache *lru.TwoQueueCache[string, V], key []byte, read func([]byte) (V, error)) (V, error) {
	k := string(key)
	if v, ok := cache.Get(k); ok {
		return v, nil
	}
	c.mu.RLock()
	writes := c.writes
	c.mu.RUnlock()

	v, err := read(key)
	c.mu.RLock()
	defer c.mu.RUnlock()
	if err == nil && c.writes == writes {
		cache.Add(k, v)
	}
	return v, err
}

// Iterate implements Store. The sessions and the nonce windows of a wallet, which admission reads, come from the cache.
func (c *Cache) Iterate(prefix []byte, fn func(key, value []byte) bool) error {
	of := listPrefix(prefix)
	if of == nil {
		return c.below.Iterate(prefix, fn)
	}

	list, err := readThrough(c, c.lists, of, c.readList)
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

func (c *Cache) readList(prefix []byte) (list []Change, err error) {
	err = c.below.Iterate(prefix, func(key, value []byte) bool {
		list = append(list, Change{Key: bytes.Clone(key), Value: bytes.Clone(value)})
		return true
	})
	return list, err
}

// Invalidate forgets the keys of changes that were written to the Store below. The next Get reads them there.
func (c *Cache) Invalidate(changes []Change) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writes++
	for _, w := range changes {
		c.values.Remove(string(w.Key))
		if list := listPrefix(w.Key); list != nil {
			c.lists.Remove(string(list))
		}
	}
}
