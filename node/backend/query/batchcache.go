package query

import (
	"context"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/ledger"
)

// The bounds of a batchCache, which then takes about 16 MB. The batch that was used last stays whatever its size.
const (
	cachedBatches = 64
	cachedIntents = 32_768
)

// A batchCache keeps the intents of the batches that were asked for last.
type batchCache struct {
	lists *lru.Cache[ledger.CID, []ledger.BatchIntent]
	// reading is held while a batch is read, because many clients ask about the newest height at once.
	reading slots
	intents int // intents counts those of all lists; reading guards it.
}

func newBatchCache() *batchCache {
	c := &batchCache{reading: make(slots, 1)}
	evicted := func(_ ledger.CID, list []ledger.BatchIntent) { c.intents -= len(list) }
	c.lists, _ = lru.NewWithEvict(cachedBatches, evicted) // Only a size below 1 is an error.

	return c
}

// get returns the intents of a batch, and calls read if it lacks them.
func (c *batchCache) get(
	ctx context.Context, batch ledger.CID, read func() ([]ledger.BatchIntent, error),
) ([]ledger.BatchIntent, error) {
	if list, ok := c.lists.Get(batch); ok {
		return list, nil
	}

	if err := c.reading.acquire(ctx); err != nil {
		return nil, err
	}
	defer c.reading.release()

	if list, ok := c.lists.Get(batch); ok {
		return list, nil
	}

	list, err := read()
	if err != nil {
		return nil, err
	}

	c.lists.Add(batch, list)

	c.intents += len(list)

	for c.intents > cachedIntents && c.lists.Len() > 1 {
		c.lists.RemoveOldest()
	}

	return list, nil
}
