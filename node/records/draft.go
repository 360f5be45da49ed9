package records

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// partySize is the size of a row of the wallets' table, followed by the id of its intent.
const partySize = walletRowSize + idSize

// A draft collects the history that one write batch stores. A height becomes tables if the batch has all of it.
// Anything else gets one key per record.
type draft struct {
	store   *Store
	heights map[uint64]*heightDraft
}

// A heightDraft has the rows of one height.
type heightDraft struct {
	outcomes []byte
	indexes  []uint32 // indexes has the leaf's index of each row of outcomes.
	parties  []byte
	balances []byte
	traits   []byte
	result   bool // result is set once the batch has the height's result.
}

// draftOf returns what a write batch has collected of a height.
func (s *Store) draftOf(batch *storage.Batch, height uint64) *heightDraft {
	d, _ := batch.Draft(s, func() storage.Draft { return &draft{s, map[uint64]*heightDraft{}} }).(*draft)
	if d.heights[height] == nil {
		d.heights[height] = new(heightDraft)
	}
	return d.heights[height]
}

// Commit implements storage.Draft.
func (d *draft) Commit(batch *storage.Batch, commit func() error) error {
	s, x := d.store, d.store.index
	if err := x.load(); err != nil {
		return err
	}

	x.appending.Lock()
	defer x.appending.Unlock()

	var added []indexedHeight

	for _, height := range slices.Sorted(maps.Keys(d.heights)) {
		h := d.heights[height]
		if !h.result || height <= x.newest || height > maxHeight || len(added) == runHeights || !h.isWhole() {
			if err := s.setKeys(batch, height, h); err != nil {
				return err
			}
			continue
		}

		if err := s.deleteDropped(batch, h.outcomes); err != nil {
			return err
		}

		if len(h.traits) != len(h.indexes)*traitRowSize {
			h.traits = nil
		}

		s.setTables(batch, height, [tableKinds][]byte{h.outcomes, h.walletRows(), h.balances, h.traits})
		added = append(added, indexedHeight{height, subjectsOf(h.outcomes, h.balances)})
	}

	if added == nil {
		return commit()
	}
	return x.append(batch, added, commit)
}

// isWhole reports whether the rows form tables: the outcomes are those of all leaves, in their order, and the wallets'
// intents are among them.
func (h *heightDraft) isWhole() bool {
	id := func(index uint32) []byte { return h.outcomes[int(index)*outcomeRowSize:][:idSize] }

	for position, index := range h.indexes {
		if int(index) != position || index > 0 && bytes.Compare(id(index-1), id(index)) >= 0 {
			return false
		}
	}

	var last []byte

	for party := range slices.Chunk(h.parties, partySize) {
		index := binary.BigEndian.Uint32(party[keySize:])
		if int(index) >= len(h.indexes) || !bytes.Equal(party[walletRowSize:], id(index)) {
			return false
		}
		if bytes.Compare(last, party) > 0 {
			return false
		}

		last = party
	}
	return true
}

// walletRows returns the parties without their ids. It reuses their memory.
func (h *heightDraft) walletRows() []byte {
	rows := h.parties[:0]
	for party := range slices.Chunk(h.parties, partySize) {
		rows = append(rows, party[:walletRowSize]...)
	}
	return rows
}

// setKeys adds the rows of a height to a write batch as one key per intent, wallet and balance.
func (s *Store) setKeys(batch *storage.Batch, height uint64, h *heightDraft) error {
	for position, index := range h.indexes {
		row := h.outcomes[position*outcomeRowSize:][:outcomeRowSize]
		if err := s.setOutcomeKey(batch, intent.ID(row), parseOutcomeRow(row, height, index)); err != nil {
			return err
		}
	}

	histories := WalletIntents{}
	for party := range slices.Chunk(h.parties, partySize) {
		histories[intent.Key(party)] = append(histories[intent.Key(party)], party[keySize:]...)
	}

	for wallet, list := range histories {
		batch.Set(s.bucket, walletKey(wallet, height), sortedByIndex(list))
	}

	for row := range slices.Chunk(h.balances, balanceRowSize) {
		data, err := parseBalanceRow(row).encode()
		if err != nil {
			return fmt.Errorf("encoding a balance of height %d: %w", height, err)
		}

		batch.Set(s.bucket, balanceKey(intent.Key(row), binary.BigEndian.Uint32(row[keySize:]), height), data)
	}
	return nil
}

// deleteDropped deletes what this node recorded of intents that it had dropped and that others have settled. The record
// would otherwise show again once their height is pruned.
func (s *Store) deleteDropped(batch *storage.Batch, outcomes []byte) error {
	f := s.filter()

	for row := range slices.Chunk(outcomes, outcomeRowSize) {
		id := intent.ID(row)
		if !f.mayBeDropped(id) {
			continue
		}

		if has, err := s.bucket.Has(outcomeKey(id)); err != nil {
			return err
		} else if has {
			batch.Delete(s.bucket, outcomeKey(id))
		}
	}
	return nil
}

func (s *Store) setOutcomeKey(batch *storage.Batch, id intent.ID, o IntentOutcome) error {
	data, err := cbor.Marshal(&o)
	if err != nil {
		return fmt.Errorf("encoding the outcome of %s: %w", id, err)
	}

	s.filter().add(id, &o)
	batch.Set(s.bucket, outcomeKey(id), data)
	return nil
}
