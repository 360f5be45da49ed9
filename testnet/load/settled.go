package load

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// watch looks at the watched intents whenever the first node tells of a settled height.
func (r *run) watch(ctx context.Context) {
	for ctx.Err() == nil {
		_ = r.clients[0].Events(ctx, func(_ string, data []byte) bool { // a stream that ends is opened again
			if bytes.Contains(data, []byte(`"settled"`)) {
				r.look(ctx, time.Since(r.began))
			}
			return true
		})
		_ = sleepUntil(ctx, time.Now().Add(time.Second/4))
	}
}

// look asks which of the watched intents have settled; at is when the height did.
func (r *run) look(ctx context.Context, at time.Duration) {
	r.mu.Lock()
	due := make(map[intent.ID]time.Duration, len(r.waiting))
	for id, d := range r.waiting {
		due[id] = d
	}
	r.mu.Unlock()

	for id, d := range due {
		s, err := r.clients[0].Intent(ctx, id)
		if err != nil || s.State != client.Settled {
			continue
		}
		r.mu.Lock()
		if _, ok := r.waiting[id]; ok { // else another look has seen it
			delete(r.waiting, id)
			record(r.settled, at-d)
			r.end = max(r.end, at)
		}
		r.mu.Unlock()
	}
}

// awaitSettled waits until the watched intents have settled, or the time for that is over.
func (r *run) awaitSettled(ctx context.Context) {
	until := time.Now().Add(r.Settle)

	for time.Now().Before(until) && ctx.Err() == nil {
		r.mu.Lock()
		left := len(r.waiting)
		r.mu.Unlock()
		if left == 0 {
			return
		}
		_ = sleepUntil(ctx, time.Now().Add(time.Second/4))
		r.look(ctx, time.Since(r.began)) // the event may have come while the stream was opened again
	}
}

func publicOf(key ed25519.PrivateKey) (k intent.Key) {
	copy(k[:], key[ed25519.SeedSize:])
	return k
}

// VerifyRate returns how many signatures a second this machine verifies on all cores by the strict rule of
// docs/spec/intent.md: the limit of whatever admits intents on it.
func VerifyRate() float64 {
	const measured = 500 * time.Millisecond
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	text := make([]byte, 512) // as long as the text of a payment
	sig := intent.Signature(ed25519.Sign(key, text))
	public := publicOf(key)

	var count atomic.Int64
	var all sync.WaitGroup
	began := time.Now()
	for range runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for time.Since(began) < measured {
				if intent.VerifySignature(public, text, sig) {
					count.Add(1)
				}
			}
		})
	}
	all.Wait()
	return float64(count.Load()) / time.Since(began).Seconds()
}
