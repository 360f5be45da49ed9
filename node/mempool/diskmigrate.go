package mempool

import (
	"errors"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// intoPages migrates the first schema, which had a key for each intent and another for its bundles. The bundles are dropped: intents without one
// are bundled again.
func intoPages(old *storage.Bucket, batch *storage.Batch) error {
	const intentPrefix, bundlesPrefix = 'i', 'b'
	type pooled struct {
		Received int64
		Wire     []byte
	}

	number := uint64(0)
	var bad error
	err := old.Iterate([]byte{intentPrefix}, func(k, v []byte) bool {
		var p pooled
		if bad = cbor.Unmarshal(v, &p); bad != nil {
			return false
		}
		if len(k) != 1+len(intent.ID{}) {
			bad = storage.ErrCorrupted
			return false
		}

		r := pageRecord{Received: p.Received, IDs: []intent.ID{intent.ID(k[1:])}, Wires: [][]byte{p.Wire}}
		var data []byte
		if data, bad = cbor.Marshal(&r); bad != nil {
			return false
		}

		batch.Delete(old, k)
		batch.Set(old, pageKey(pagePrefix, number), data)
		number++
		return true
	})
	if err := errors.Join(err, bad); err != nil {
		return err
	}
	return old.Iterate([]byte{bundlesPrefix}, func(k, _ []byte) bool { batch.Delete(old, k); return true })
}
