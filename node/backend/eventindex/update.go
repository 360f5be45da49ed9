package eventindex

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// step is how many events one write indexes, or how many keys it deletes, so that other writes wait for milliseconds.
const step = 1024

// Update indexes the events above the watermark. It calls progress with the watermark after each write. It does
// nothing while the log is still getting its first events.
func (x *Index) Update(ctx context.Context, progress func(number uint64)) error {
	if err := x.update(ctx, progress); err != nil && !errors.Is(err, chain.ErrEarlierEvents) {
		return fmt.Errorf("indexing the vault's events: %w", err)
	}

	return nil
}

func (x *Index) update(ctx context.Context, progress func(uint64)) error {
	head, _ := x.log.Head()
	if head.Number == 0 {
		return nil
	}

	if x.View().bucket == nil {
		if err := x.open(ctx, head); err != nil {
			return err
		}
	}

	v := x.View()

	return x.eachStep(ctx, v.watermark, head.Number, func(events []ledger.Event, end ledger.Cut) error {
		batch := x.store.Batch()
		for i := range events {
			v.add(batch, &events[i])
		}

		batch.Set(v.bucket, []byte{watermarkPrefix}, append(withNumber(nil, end.Number), end.Hash[:]...))

		if err := batch.Commit(storage.Buffered); err != nil {
			return err
		}

		x.view.Store(&View{bucket: v.bucket, watermark: end})
		progress(end.Number)

		return nil
	})
}

// add adds the keys of an event to a write batch.
func (v View) add(batch *storage.Batch, e *ledger.Event) {
	switch e.Tag {
	case ledger.EventLanded, ledger.EventDropped:
	case ledger.EventSettled:
		height := withNumber(nil, e.Height)
		batch.Set(v.bucket, withNumber([]byte{settledPrefix}, e.Number), height)
		batch.Set(v.bucket, withNumber([]byte{heightPrefix}, e.Height), withNumber(nil, e.Number))

		prefix := byte(transactionPrefix)
		if e.Unverified {
			prefix = hearsayPrefix

			batch.Set(v.bucket, []byte{lastHearsayPrefix}, hearsayOf(e))
		}

		for _, signature := range append([]string{e.Signature}, e.Signatures...) {
			batch.Set(v.bucket, transactionKey(prefix, signature), height)
		}
	case ledger.EventOpen,
		ledger.EventItemDeposited, ledger.EventItemRequested, ledger.EventItemCancelled, ledger.EventItemWithdrawn:
		batch.Set(v.bucket, withNumber(ownerList(e.Owner), e.Number), nil)
	default:
		batch.Set(v.bucket, withNumber(entryList(e.Mint, e.Entry), e.Number), nil)
	}
}

// open lets the stored index count if its watermark is a point of the log, and otherwise deletes it.
func (x *Index) open(ctx context.Context, head ledger.Cut) error {
	bucket, err := x.store.Bucket(bucketName)
	if err != nil {
		return err
	}

	watermark, err := x.provedWatermark(ctx, bucket, head)
	if err == nil && watermark.Number == 0 {
		err = x.empty(ctx, bucket)
	}

	if err == nil {
		x.view.Store(&View{bucket: bucket, watermark: watermark})
	}

	return err
}

// provedWatermark returns the stored watermark if the log leads from there to its head, and otherwise the zero cut.
func (x *Index) provedWatermark(ctx context.Context, bucket *storage.Bucket, head ledger.Cut) (ledger.Cut, error) {
	value, err := bucket.Get([]byte{watermarkPrefix})
	if err != nil || len(value) != 8+len(intent.Hash{}) {
		return ledger.Cut{}, err
	}

	watermark := ledger.Cut{Number: numberIn(value), Hash: intent.Hash(value[8:])}
	reached := watermark

	err = x.eachStep(ctx, watermark, head.Number, func(_ []ledger.Event, end ledger.Cut) error {
		reached = end

		return nil
	})
	if err != nil || reached != head {
		return ledger.Cut{}, err
	}

	if holds, err := x.hasSameHearsay(bucket); err != nil || !holds {
		return ledger.Cut{}, err
	}

	return watermark, nil
}

func hearsayOf(e *ledger.Event) []byte { return append(withNumber(nil, e.Number), e.Signature...) }

// hasSameHearsay reports whether the log still has the newest indexed signature that only a peer has named. No hash
// covers signatures, and a log that is read again has other ones from some event on.
func (x *Index) hasSameHearsay(bucket *storage.Bucket) (bool, error) {
	stored, err := bucket.Get([]byte{lastHearsayPrefix})

	number := numberIn(stored)
	if err != nil || number == 0 {
		return true, err
	}

	list, err := x.log.Events(number-1, number)

	return len(list) == 1 && list[0].Unverified && bytes.Equal(hearsayOf(&list[0]), stored), err
}

// eachStep passes the events after a cut and up to last to visit, each part with the cut at its end.
func (x *Index) eachStep(
	ctx context.Context, at ledger.Cut, last uint64, visit func([]ledger.Event, ledger.Cut) error,
) error {
	for at.Number < last && ctx.Err() == nil {
		events, err := x.log.Events(at.Number, min(at.Number+step, last))
		if err != nil || len(events) == 0 {
			return cmp.Or(err, fmt.Errorf("the log lacks event %d", at.Number+1))
		}

		for i := range events {
			at = at.After(&events[i])
		}

		if err := visit(events, at); err != nil {
			return err
		}
	}

	return ctx.Err()
}

// empty deletes all keys of a bucket, in their order.
func (x *Index) empty(ctx context.Context, bucket *storage.Bucket) error {
	for rest := (storage.Range{KeysOnly: true}); ctx.Err() == nil; {
		batch := x.store.FreeingBatch()

		err := bucket.Scan(rest, func(key, _ []byte) bool {
			batch.Delete(bucket, key)

			rest.From = key

			return batch.Len() < step
		})
		if err != nil || batch.Len() == 0 {
			return err
		}

		if err := batch.Commit(storage.Buffered); err != nil {
			return err
		}
	}

	return ctx.Err()
}
