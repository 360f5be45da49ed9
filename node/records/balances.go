package records

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/storage"
)

// The history of balances has one row for each entry that a height moved, or one key if the height has no tables. The
// statement of any height is thus one look-up per mint, however long ago it was.

// A BalanceChange is the change of one entry's balance by a height.
type BalanceChange struct {
	_                    struct{} `cbor:",toarray"`
	Deposited, Withdrawn netting.Int128
	Opening, Closing     uint64
	Earned               netting.Int128 // as in ledger.BalanceChange
}

// unpaid is a record of a height that paid no settler from the entry, or to it.
type unpaid struct {
	_                    struct{} `cbor:",toarray"`
	Deposited, Withdrawn netting.Int128
	Opening, Closing     uint64
}

func (b *BalanceChange) encode() ([]byte, error) {
	if b.Earned.Sign() == 0 {
		return cbor.Marshal(&unpaid{Deposited: b.Deposited, Withdrawn: b.Withdrawn, Opening: b.Opening, Closing: b.Closing})
	}
	return cbor.Marshal(b)
}

func decodeBalance(data []byte) (*BalanceChange, error) {
	var short unpaid
	if err := cbor.Unmarshal(data, &short); err == nil {
		return &BalanceChange{Deposited: short.Deposited, Withdrawn: short.Withdrawn, Opening: short.Opening, Closing: short.Closing}, nil
	}
	b := new(BalanceChange)
	return b, cbor.Unmarshal(data, b)
}

// Before returns the closing balance of the height before.
func (b *BalanceChange) Before() (uint64, error) {
	n, ok := netting.FromUint64(b.Opening).Sub(b.Deposited).Add(b.Withdrawn).Uint64()
	if !ok {
		return 0, errors.New("a record of the node's own contradicts itself")
	}
	return n, nil
}

func balanceKey(mint intent.Key, entry uint32, height uint64) []byte {
	k := append([]byte{balancePrefix}, mint[:]...)
	k = binary.BigEndian.AppendUint32(k, entry)
	return binary.BigEndian.AppendUint64(k, height)
}

// AddResult adds the new owners of items and the changed balances of a height to a write batch, and the height to the totals.
func (s *Store) AddResult(batch *storage.Batch, height uint64, r *ledger.Result) error {
	for _, o := range r.Owners {
		s.AddItemOwner(batch, o.Item, height, o.Owner)
	}
	if err := s.addTotals(batch, height, &r.Outcome); err != nil {
		return err
	}
	list, err := r.BalanceChanges()
	if err != nil {
		return err
	}
	return s.addHeight(batch, height, list)
}

// addHeight adds a height's sorted changes of balances to a write batch, which has the rest of its history too.
func (s *Store) addHeight(batch *storage.Batch, height uint64, list []ledger.BalanceChange) error {
	h := s.draftOf(batch, height)
	h.result, h.balances = true, make([]byte, 0, len(list)*balanceRowSize)
	for i := range list {
		h.balances = appendBalanceRow(h.balances, &list[i])
	}
	return s.AddBalances(batch, height, nil)
}

// AddBalances adds a height's changes of balances to a write batch, and notes the first such height.
func (s *Store) AddBalances(batch *storage.Batch, height uint64, list []ledger.BalanceChange) error {
	for _, p := range list {
		b := BalanceChange{Deposited: p.Deposited, Withdrawn: p.Withdrawn, Opening: p.Opening, Closing: p.Closing, Earned: p.Earned}
		data, err := b.encode()
		if err != nil {
			return fmt.Errorf("encoding a balance of height %d: %w", height, err)
		}
		batch.Set(s.bucket, balanceKey(p.Mint, p.Entry, height), data)
	}
	has, err := s.bucket.Has([]byte{firstPrefix})
	if err == nil && !has {
		batch.Set(s.bucket, []byte{firstPrefix}, binary.BigEndian.AppendUint64(nil, height))
	}
	return err
}

// BalancesSince returns the first height whose balances were stored, 0 if there is none. Every later
// height that is in no gap has them.
func (s *Store) BalancesSince() (uint64, error) {
	data, err := s.bucket.Get([]byte{firstPrefix})
	if err != nil || data == nil {
		return 0, err
	}
	if len(data) != 8 {
		return 0, errors.New("the height from which balances are kept does not decode")
	}
	return binary.BigEndian.Uint64(data), nil
}

// Balance returns a height's change of an entry's balance. now is the entry's settled balance, which the caller must read first: then a
// height that is merged in between has a record here.
//
// The error is a GapError if only heights that this node does not hold could tell the balance.
func (s *Store) Balance(mint intent.Key, entry uint32, height, now uint64) (*BalanceChange, error) {
	b, at, err := s.nearestBalance(mint, entry, height, true)
	switch {
	case err != nil:
		return nil, err
	case b != nil && at == height:
		return b, nil
	case b != nil && s.complete(at, height) == nil: // no later height changed it
		return &BalanceChange{Opening: b.Closing, Closing: b.Closing}, nil
	}

	if b, at, err = s.nearestBalance(mint, entry, height, false); err != nil {
		return nil, err
	}
	if b == nil {
		at = math.MaxUint64
	} else if now, err = b.Before(); err != nil { // no earlier height changed it
		return nil, err
	}
	if err := s.complete(height, at); err != nil {
		return nil, err
	}
	return &BalanceChange{Opening: now, Closing: now}, nil
}

// Earned returns what the heights above one and up to another paid an entry for landing settlements.
// Gaps may be left out.
func (s *Store) Earned(mint intent.Key, entry uint32, after, through uint64) (sum netting.Int128, err error) {
	key := balanceKey(mint, entry, after+1)

	var bad error
	err = s.bucket.Scan(storage.Range{Prefix: key[:len(key)-8], From: key}, func(k, v []byte) bool {
		if len(k) != len(key) || binary.BigEndian.Uint64(k[len(k)-8:]) > through {
			return false
		}
		var b *BalanceChange
		if b, bad = decodeBalance(v); bad == nil {
			sum = sum.Add(b.Earned)
		}
		return bad == nil
	})
	if err = errors.Join(err, bad); err == nil {
		row := appendEntryKey(nil, mint, entry)
		add := func(height uint64) (bool, error) {
			found, _, err := s.find(height, balanceTable, row)
			if found != nil {
				sum = sum.Add(parseBalanceRow(found).Earned)
			}
			return true, err
		}
		err = s.index.ascend(entrySubject(row), after+1, through, add)
	}
	if err != nil {
		return sum, fmt.Errorf("what entry %d of %s earned after height %d: %w", entry, mint, after, err)
	}
	return sum, nil
}

// LastChangeOf returns the newest height up to last that has a record of an entry's balance, or 0 if none has.
func (s *Store) LastChangeOf(mint intent.Key, entry uint32, last uint64) (uint64, error) {
	_, height, err := s.nearestBalance(mint, entry, last, true)

	return height, err
}

// nearestBalance returns an entry's record of a height, or else the next one below or above it; nil if there is none.
func (s *Store) nearestBalance(mint intent.Key, entry uint32, height uint64, below bool) (b *BalanceChange, at uint64, err error) {
	key := balanceKey(mint, entry, height)
	prefix := key[:len(key)-8]

	var bad error
	err = s.bucket.Scan(storage.Range{Prefix: prefix, From: key, Reverse: below}, func(k, v []byte) bool {
		if b, bad = decodeBalance(v); bad == nil && len(k) != len(key) {
			bad = errors.New("its key is another one's")
		}
		if bad == nil {
			at = binary.BigEndian.Uint64(k[len(prefix):])
		}
		return false
	})

	row := appendEntryKey(nil, mint, entry)
	search := func(h uint64) (more bool, err error) {
		if b != nil && (below && h < at || !below && h > at) {
			return false, nil // what was found is nearer
		}
		found, _, err := s.find(h, balanceTable, row)
		if found != nil {
			b, at = parseBalanceRow(found), h
		}
		return found == nil, err
	}
	if err = errors.Join(err, bad); err == nil && below {
		err = s.index.descend(entrySubject(row), height, search)
	} else if err == nil {
		err = s.index.ascend(entrySubject(row), height, math.MaxUint64, search)
	}
	if err != nil {
		return nil, 0, fmt.Errorf("the balances of entry %d of %s about height %d: %w", entry, mint, height, err)
	}
	return b, at, nil
}
