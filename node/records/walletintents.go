package records

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// The history of a wallet is one record a height, so that a wallet that signs or receives much costs the database few keys. A record has the index
// of each intent, as u32, and its id, in the order of their indexes. A height has 10,000 intents at most, so a record has 360 kB at most.

const walletIntentSize = 4 + len(intent.ID{})

// WalletIntents collects the accepted intents of a height by the wallets that signed them or are paid by them.
type WalletIntents map[intent.Key][]byte

// Add adds an intent to a wallet's history. The indexes of a wallet's intents come in no particular order.
func (w WalletIntents) Add(wallet intent.Key, index uint32, id intent.ID) {
	w[wallet] = append(binary.BigEndian.AppendUint32(w[wallet], index), id[:]...)
}

func walletKey(w intent.Key, height uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte{walletPrefix}, w[:]...), height)
}

// SetWalletIntents adds the histories of a height to a write batch.
func (s *Store) SetWalletIntents(batch *storage.Batch, height uint64, histories WalletIntents) {
	for wallet, list := range histories {
		batch.Set(s.bucket, walletKey(wallet, height), sortedByIndex(list))
	}
}

func sortedByIndex(list []byte) []byte {
	for at := walletIntentSize; at < len(list); at += walletIntentSize {
		if binary.BigEndian.Uint32(list[at:]) < binary.BigEndian.Uint32(list[at-walletIntentSize:]) {
			return slices.Concat(slices.SortedFunc(slices.Chunk(list, walletIntentSize), bytes.Compare)...)
		}
	}
	return list
}

// WalletIntents visits a wallet's intents of a height whose index is below a bound, the highest first, until fn returns false.
func (s *Store) WalletIntents(w intent.Key, height uint64, below uint32, fn func(index uint32, id intent.ID) bool) error {
	list, err := s.bucket.Get(walletKey(w, height))
	if err != nil {
		return err
	}
	if len(list)%walletIntentSize != 0 {
		return errDecode
	}

	for len(list) > 0 {
		last := list[len(list)-walletIntentSize:]
		list = list[:len(list)-walletIntentSize]
		if index := binary.BigEndian.Uint32(last); index < below && !fn(index, intent.ID(last[4:])) {
			return nil
		}
	}
	return nil
}
