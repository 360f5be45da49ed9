package query

import (
	"context"
	"iter"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// listSlotWait is how long a long list waits for a slot. It is then cut to a cheap one, so that its caller goes on.
	listSlotWait = time.Second
	// listTime bounds the time for which a list is read, well within what clients allow for an answer.
	listTime = time.Second
	// readsPerID is the work that a list may cause for each of its ids, on average. Ids of many different heights or
	// bundles cost more, and the list then ends early, so that the caller's rate limit also bounds that work.
	readsPerID = 2
	// readsPerHeight is the work of loading a height, and bundleBytesPerRead the part of a bundle that costs one read.
	readsPerHeight     = 32
	bundleBytesPerRead = 16 << 10
)

// Intents yields what [Reader.Intent] returns for each of some ids, in their order. It ends early if the list is too
// costly, but never before the first id.
func (rd *Reader) Intents(ctx context.Context, ids []intent.ID) iter.Seq2[*wire.IntentStatus, error] {
	return func(yield func(*wire.IntentStatus, error) bool) {
		ids, release := rd.admitList(ctx, ids)
		defer release()

		reads := cheapRead + readsPerID*len(ids)
		end := time.Now().Add(listTime)
		heights := map[uint64]bool{}

		recorded := rd.recorded()
		recorded.block = func(ctx context.Context, bundle ledger.CID) ([]byte, error) {
			block, err := rd.Blocks.Get(ctx, bundle)
			reads -= len(block) / bundleBytesPerRead

			return block, err
		}

		for _, id := range ids {
			status, err := rd.status(ctx, id, recorded)
			if err == nil && status.Accepted != nil && !heights[status.Accepted.Height] {
				heights[status.Accepted.Height] = true
				reads -= readsPerHeight
			}

			reads--

			if !yield(status, err) || reads <= 0 || ctx.Err() != nil || time.Now().After(end) {
				return
			}
		}
	}
}

// admitList takes a slot for a long list, and returns the ids that may be read.
func (rd *Reader) admitList(ctx context.Context, ids []intent.ID) (_ []intent.ID, release func()) {
	if len(ids) <= cheapRead {
		return ids, func() {}
	}

	ctx, cancel := context.WithTimeout(ctx, listSlotWait)
	defer cancel()

	if rd.costly.acquire(ctx) != nil {
		return ids[:cheapRead], func() {}
	}

	return ids, rd.costly.release
}
