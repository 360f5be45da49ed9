package eventindex

import (
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// Unthinned returns the range of the indexed events that thinning has not seen: after < number <= last. An index that
// is built anew is thus thinned anew.
func (x *Index) Unthinned() (after, last uint64, _ error) {
	v := x.View()
	if v.Covered() == 0 {
		return 0, 0, nil
	}

	value, err := v.bucket.Get([]byte{thinnedPrefix})

	return numberIn(value), v.Covered(), err
}

// Thin adds the deletion of some events' keys to a write batch, and notes that thinning has seen those up to last. It
// returns the events whose signatures may go: all but the one by which hasSameHearsay recognises the log.
func (x *Index) Thin(batch *storage.Batch, events []*ledger.Event, last uint64) (thinned []*ledger.Event, _ error) {
	bucket := x.View().bucket

	hearsay, err := bucket.Get([]byte{lastHearsayPrefix})
	if err != nil {
		return nil, err
	}

	batch.Set(bucket, []byte{thinnedPrefix}, withNumber(nil, last))

	for _, e := range events {
		if e.Number == numberIn(hearsay) {
			continue
		}

		thinned = append(thinned, e)

		if e.Tag == ledger.EventSettled {
			deleteSettled(batch, bucket, e)
		}
	}

	return thinned, nil
}

func deleteSettled(batch *storage.Batch, bucket *storage.Bucket, e *ledger.Event) {
	batch.Delete(bucket, withNumber([]byte{settledPrefix}, e.Number))
	batch.Delete(bucket, withNumber([]byte{heightPrefix}, e.Height))

	prefix := byte(transactionPrefix)
	if e.Unverified {
		prefix = hearsayPrefix
	}

	for _, signature := range append([]string{e.Signature}, e.Signatures...) {
		batch.Delete(bucket, transactionKey(prefix, signature))
	}
}
