package mempool

import (
	"errors"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// restoreBundles stores the lost blocks of bundles again, from the pooled intents. A height that is decided and not
// settled may need them, and no peer may have them. It returns the bundles that stay lost, because one of their intents
// has left the pool.
func (d *DiskStore) restoreBundles(bundles []storedBundle) (lost map[ledger.CID]bool, err error) {
	lost = map[ledger.CID]bool{}

	for _, b := range bundles {
		if _, err := d.ReadBundle(b.bundle); errors.Is(err, storage.ErrNotFound) {
			lost[b.bundle] = true
		}
	}

	if len(lost) == 0 || d.WriteBundle == nil {
		return lost, nil
	}

	wires := map[intent.ID][]byte{}

	_, err = d.loadPages(func(r Record) error {
		wires[r.ID] = r.Wire
		return nil
	})
	if err != nil {
		return nil, err
	}

	for _, b := range bundles {
		if !lost[b.bundle] {
			continue
		}
		if block := b.encode(wires); ledger.BlockCID(block) == b.bundle {
			if err := d.WriteBundle(block); err != nil {
				return nil, err
			}

			delete(lost, b.bundle)
		}
	}
	return lost, nil
}

// encode returns the block of a bundle that has only the intents of this record, or nil if one of them is unknown.
func (b *storedBundle) encode(wires map[intent.ID][]byte) []byte {
	list := make([]cbor.RawMessage, len(b.IDs))
	for i := range list {
		at := slices.Index(b.Indexes, i)
		if at < 0 || wires[b.IDs[at]] == nil {
			return nil
		}

		list[i] = wires[b.IDs[at]]
	}

	block, _ := cbor.Marshal(list) // nil if a wire is not CBOR
	return block
}
