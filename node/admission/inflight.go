package admission

import (
	"context"
	"hash/maphash"
	"sync"
)

// inFlight has the intents that are being checked, so that a copy that arrives meanwhile can wait for the result. It decides nothing: a list
// that does not wait only repeats work. Package singleflight does not fit, since it takes one key at a time and lists overlap in parts.
type inFlight struct {
	seed maphash.Seed

	mu   sync.Mutex
	done map[uint64]chan struct{} // by the hash of the wire bytes; closed when their list is done
}

func newInFlight() *inFlight {
	return &inFlight{seed: maphash.MakeSeed(), done: map[uint64]chan struct{}{}}
}

// enter waits for the lists in flight that share an intent with this one, or until ctx ends. The list is then in flight until leave is called.
// A list waits once, and none waits for one that is waiting, so a stranger cannot build a queue in front of an intent.
func (f *inFlight) enter(ctx context.Context, list []Checked) (leave func()) {
	hashes, done := make([]uint64, len(list)), make(chan struct{})
	for i := range list {
		hashes[i] = maphash.Bytes(f.seed, list[i].wire)
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	f.awaitOthers(ctx, hashes)
	for _, h := range hashes {
		f.done[h] = done
	}

	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		for _, h := range hashes {
			delete(f.done, h)
		}
		close(done)
	}
}

// awaitOthers waits for the lists that have one of the hashes. The caller holds f.mu, which is released meanwhile.
func (f *inFlight) awaitOthers(ctx context.Context, hashes []uint64) {
	var others []chan struct{}
	for _, h := range hashes {
		if other, ok := f.done[h]; ok {
			others = append(others, other)
		}
	}
	if len(others) == 0 {
		return
	}

	f.mu.Unlock()
	defer f.mu.Lock()
	for _, other := range others {
		select {
		case <-other:
		case <-ctx.Done():
		}
	}
}
