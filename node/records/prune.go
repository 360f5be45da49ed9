package records

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A node deletes the records of old heights, oldest first, and keeps their certificates. Deleting a height takes several writes, of which a
// crash can leave any number out. So the first of them raises the height that First returns, and the last deletes the round: a round below
// First is a height whose deletion has not ended.

// pruneWrites is how many keys one write deletes, so that other writes wait for milliseconds only.
const pruneWrites = 1000

// FirstComplete returns the first height from which on this node has all records. It is 1 unless the
// node took a snapshot or has pruned. Lower heights may be held too: see Gaps.
func (s *Store) FirstComplete() (uint64, error) {
	gaps, err := s.Gaps()
	if err != nil {
		return 0, err
	}
	return gaps.end() + 1, nil
}

// PruneHeight deletes the records of a settled height but for its round and its certificate: the outcomes of its intents, their places in the
// histories of wallets, the balances and owners that the height or an earlier one replaced, and the void intents up to
// it. It can be repeated.
func (s *Store) PruneHeight(height uint64, wallets []intent.Key) error {
	r, err := s.Round(height)
	if err != nil {
		return err
	}
	tables, err := s.HasTables(height)
	if err != nil {
		return err
	}

	batch := s.store.FreeingBatch()
	kept, err := s.bucket.Get([]byte{keptPrefix})
	if err != nil {
		return err
	}
	if len(kept) != 8 || binary.BigEndian.Uint64(kept) <= height { // what is left in a gap goes after later heights
		batch.Set(s.bucket, []byte{keptPrefix}, binary.BigEndian.AppendUint64(nil, height+1))
	}
	if r != nil {
		s.setCertificate(batch, height, &r.Certificate) // rounds of older versions contain it
	}
	if err = s.deleteTables(batch, height); err == nil {
		err = batch.Commit(storage.Buffered)
	}
	if err != nil {
		return fmt.Errorf("noting that height %d is pruned: %w", height, err)
	}
	s.index.pruneBelow(height + 1)
	if r == nil { // The keys that only its outcome names stay, and lie in a gap.
		r = new(Round)
	}

	if tables { // then only the owners have keys
		r.Outcome, wallets = ledger.Outcome{Owners: r.Outcome.Owners}, nil
	}
	keys, err := s.keysOf(height, &r.Outcome, wallets)
	if err == nil {
		err = s.deleteKeys(keys)
	}
	if err != nil {
		return fmt.Errorf("pruning height %d: %w", height, err)
	}
	return nil
}

// keysOf returns the keys that PruneHeight deletes.
func (s *Store) keysOf(height uint64, o *ledger.Outcome, wallets []intent.Key) ([][]byte, error) {
	keys, err := s.voidKeysThrough(height)
	if err != nil {
		return nil, err
	}
	for _, id := range o.Accepted {
		keys = append(keys, outcomeKey(id))
	}
	for _, w := range wallets {
		keys = append(keys, walletKey(w, height))
	}

	last := make([][]byte, 0, len(o.Deltas)+len(o.Owners))
	for i := range o.Deltas {
		last = append(last, balanceKey(o.Deltas[i].Mint, o.Deltas[i].Entry, height))
	}
	for i := range o.Owners {
		last = append(last, itemKey(o.Owners[i].Item, height))
	}
	for _, key := range last {
		older, err := s.upTo(key)
		if err != nil {
			return nil, err
		}
		keys = append(keys, older...)
	}
	return keys, nil
}

// upTo returns the keys that differ from last in their height only, up to last's. A balance or an owner is looked up as that of the nearest
// height, so no older record may stay behind a deleted one.
func (s *Store) upTo(last []byte) (keys [][]byte, err error) {
	err = s.bucket.Scan(storage.Range{Prefix: last[:len(last)-8], From: last, Reverse: true, KeysOnly: true}, func(k, _ []byte) bool {
		keys = append(keys, k)
		return true
	})
	return keys, err
}

// LowestRound returns the lowest height whose round is here. ok is false if there is none.
func (s *Store) LowestRound() (height uint64, ok bool, err error) {
	err = s.bucket.Scan(storage.Range{Prefix: []byte{roundPrefix}, KeysOnly: true}, func(k, _ []byte) bool {
		height, ok = binary.BigEndian.Uint64(k[1:]), len(k) == 9
		return false
	})
	return height, ok, err
}

// PruneRound deletes the round of a height after everything else of it is deleted, its blocks included.
func (s *Store) PruneRound(height uint64) error {
	batch := s.store.FreeingBatch()
	if err := s.deleteRound(batch, height); err != nil {
		return err
	}
	batch.Delete(s.bucket, heightKey(damagedPrefix, height))
	return batch.Commit(storage.Buffered)
}

func (s *Store) deleteKeys(keys [][]byte) error {
	for len(keys) > 0 {
		n := min(pruneWrites, len(keys))
		batch := s.store.FreeingBatch()
		for _, k := range keys[:n] {
			batch.Delete(s.bucket, k)
		}
		if err := batch.Commit(storage.Buffered); err != nil {
			return err
		}
		keys = keys[n:]
	}
	return nil
}
