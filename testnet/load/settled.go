package load

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"maps"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// watchHeights notes when the first node reports each height decided and settled. It asks the node
// nothing, so that no event waits.
func (r *run) watchHeights(ctx context.Context) {
	for ctx.Err() == nil {
		_ = r.clients[0].Events(ctx, func(kind string, data []byte) bool { // a stream that ends is opened again
			var event struct{ Height uint64 }
			times := map[string]map[uint64]time.Duration{"round": r.decidedAt, "settled": r.heights}[kind]
			if times != nil && json.Unmarshal(data, &event) == nil {
				r.mu.Lock()
				times[event.Height] = time.Since(r.began)
				r.mu.Unlock()
			}

			if kind == "voided" {
				r.mu.Lock()
				clear(r.confirmedIn)
				r.mu.Unlock()
			}
			return true
		})
		_ = sleepUntil(ctx, time.Now().Add(time.Second/4))
	}
}

// watchIntents polls until ctx ends.
func (r *run) watchIntents(ctx context.Context) {
	for sleepUntil(ctx, time.Now().Add(pollEvery)) == nil {
		r.poll(ctx)
	}
}

// poll asks which of the watched intents have settled. It does not ask about a confirmed one, which
// settles with its height: a window holds so many that asking would be the load.
func (r *run) poll(ctx context.Context) {
	r.mu.Lock()
	ids, confirmedIn := slices.Collect(maps.Keys(r.waiting)), maps.Clone(r.confirmedIn)
	settled := maps.Clone(r.heights)
	r.mu.Unlock()

	for _, id := range ids {
		if height, ok := confirmedIn[id]; ok && settled[height] > 0 {
			r.noteSettled(id, &client.Acceptance{Height: height})
		} else if ok && height > r.tally.last {
			continue
		} else if s, err := r.clients[0].Intent(ctx, id); err == nil && s.State == client.Settled {
			r.noteSettled(id, s.Accepted)
		}
	}
	r.countHeights(ctx)
}

// noteSettled records an intent's latency up to the event of its own height. If the stream missed that event, it counts up to now.
func (r *run) noteSettled(id intent.ID, in *client.Acceptance) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := time.Since(r.began)
	if in != nil {
		at = cmp.Or(r.heights[in.Height], at)
	}

	if due, ok := r.waiting[id]; ok {
		delete(r.waiting, id)
		record(r.settled, at-due)
		r.end = max(r.end, at)
		if in != nil && r.decidedAt[in.Height] > 0 {
			record(r.decided, r.decidedAt[in.Height]-due)
		}
	}
}

// awaitSettled waits until the intents have settled, or the time for that is over.
func (r *run) awaitSettled(ctx context.Context) {
	until := time.Now().Add(r.Settle)

	for time.Now().Before(until) && ctx.Err() == nil {
		r.mu.Lock()
		left := r.unfinished()
		r.mu.Unlock()
		if !left {
			return
		}
		_ = sleepUntil(ctx, time.Now().Add(pollEvery/10))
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
