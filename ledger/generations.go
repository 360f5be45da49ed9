package ledger

// generations is a bounded map that keeps what was used lately. Keys enter the young generation; when
// that is full it becomes the old one, and the old one is dropped. Unlike an LRU list it takes no
// allocation per key, and a hit in the young generation writes nothing. It is not safe for concurrent use.
type generations[V any] struct {
	young, old map[string]V // no key is in both
	size       int          // of one generation
}

// newGenerations returns a map of at most size keys, and at least two.
func newGenerations[V any](size int) *generations[V] {
	return &generations[V]{young: map[string]V{}, size: max(1, size/2)}
}

// get returns the value of a key, and counts that as a use.
func (g *generations[V]) get(key []byte) (V, bool) {
	v, ok := g.young[string(key)]
	if ok {
		return v, true
	}
	if v, ok = g.old[string(key)]; ok {
		g.put(key, v)
	}
	return v, ok
}

func (g *generations[V]) put(key []byte, v V) {
	delete(g.old, string(key))
	if g.young[string(key)] = v; len(g.young) >= g.size {
		g.young, g.old = map[string]V{}, g.young
	}
}

func (g *generations[V]) remove(key []byte) {
	delete(g.young, string(key))
	delete(g.old, string(key))
}
