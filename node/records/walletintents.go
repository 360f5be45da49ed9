package records

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// The history of a wallet is in the wallets' table of each height. For a height without tables it is one record, with
// the index of each intent, as u32, and its id, in the order of their indexes.

const walletIntentSize = 4 + len(intent.ID{})

// WalletIntents collects the accepted intents of a height by the wallets that signed them or that they name.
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
	wallets, rows := make([]intent.Key, 0, len(histories)), 0
	for wallet, list := range histories {
		wallets, rows = append(wallets, wallet), rows+len(list)/walletIntentSize
	}
	slices.SortFunc(wallets, func(a, b intent.Key) int {
		if x, y := binary.BigEndian.Uint64(a[:]), binary.BigEndian.Uint64(b[:]); x != y {
			return cmp.Compare(x, y)
		}
		return bytes.Compare(a[:], b[:])
	})

	h := s.draftOf(batch, height)
	h.parties = slices.Grow(h.parties, rows*partySize)
	for _, wallet := range wallets {
		for one := range slices.Chunk(sortedByIndex(histories[wallet]), walletIntentSize) {
			h.parties = append(append(h.parties, wallet[:]...), one...)
		}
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
// It can find that the height is damaged, so the caller reads the gaps afterwards.
func (s *Store) WalletIntents(w intent.Key, height uint64, below uint32, fn func(index uint32, id intent.ID) bool) error {
	_, err := s.SiftIntents(w, Sieve{}, height, below, fn)
	return err
}

// SiftIntents is WalletIntents for at least the intents that a sieve selects. It returns how many it has passed over.
func (s *Store) SiftIntents(
	w intent.Key, sieve Sieve, height uint64, below uint32, fn func(index uint32, id intent.ID) bool,
) (skipped int, _ error) {
	list, err := s.bucket.Get(walletKey(w, height))
	if err != nil {
		return 0, s.orGap(height, err)
	}
	if list != nil {
		return 0, visitKeyed(list, below, fn)
	}

	skipped, err = s.walletRows(w, sieve.meshFor(w), height, below, fn)

	return skipped, s.orGap(height, err)
}

// visitKeyed is WalletIntents for the record of a height without tables.
func visitKeyed(list []byte, below uint32, fn func(uint32, intent.ID) bool) error {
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

// walletRows is SiftIntents for a height with tables.
func (s *Store) walletRows(
	w intent.Key, m mesh, height uint64, below uint32, fn func(uint32, intent.ID) bool,
) (skipped int, _ error) {
	wallets, err := s.table(height, walletTable)
	if err != nil || wallets.rows == 0 {
		return 0, err
	}
	outcomes, err := s.table(height, outcomeTable)
	if err != nil || outcomes.rows == 0 { // it has been pruned just now
		return 0, err
	}
	traits, err := s.table(height, traitTable)
	if err != nil {
		return 0, err
	}

	end, err := wallets.search(binary.BigEndian.AppendUint32(w[:], below))
	if err != nil {
		return 0, err
	}
	for position := end - 1; position >= 0; position-- {
		row, err := wallets.row(position)
		if err != nil || intent.Key(row) != w {
			return skipped, err
		}

		index := binary.BigEndian.Uint32(row[keySize:])

		if traits.rows > 0 && !m.passesAll() {
			if row, err = traits.row(int(index)); err != nil {
				return skipped, err
			}

			if !m.passes(parseTraits(row)) {
				skipped++
				continue
			}
		}

		if row, err = outcomes.row(int(index)); err != nil || !fn(index, intent.ID(row)) {
			return skipped, err
		}
	}
	return skipped, nil
}
