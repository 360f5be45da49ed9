package intent

import "sync"

// recentIntents has the latest valid intents by the hash of their wire bytes. It allocates nothing once it is full,
// where a cache with a linked list would allocate for each intent. It is safe for concurrent use.
type recentIntents struct {
	mu     sync.RWMutex
	byHash map[uint64]int // byHash has the index of each element of ring.
	ring   []verified     // ring grows up to most elements.
	most   int
	next   int // next is the index of the oldest element of a full ring.
}

type verified struct {
	hash   uint64
	id     ID
	signed *Signed
}

func (r *recentIntents) get(hash uint64) (verified, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()

	if at, ok := r.byHash[hash]; ok {
		return r.ring[at], true
	}

	return verified{}, false
}

// add remembers an intent, in place of the oldest if necessary.
func (r *recentIntents) add(v verified) {
	r.mu.Lock()
	defer r.mu.Unlock()

	at, ok := r.byHash[v.hash]

	switch {
	case ok:
	case len(r.ring) < r.most:
		at, r.ring = len(r.ring), append(r.ring, v)
	default:
		at, r.next = r.next, (r.next+1)%r.most
		delete(r.byHash, r.ring[at].hash)
	}

	r.ring[at], r.byHash[v.hash] = v, at
}
