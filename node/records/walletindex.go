package records

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// The index of wallets leads from a wallet to the heights whose tables have intents of it, and from an entry to those
// that paid it for landing a settlement. IndexWallets fills it from the stored tables, so settling a height does not
// wait for it, and it makes no difference which release wrote them.
//
// Its watermark is the last height of its state: no table up to there is left out. A start derives it from the runs
// that are stored, so it cannot outlast them. Every table above it may have any wallet.

func newWalletIndex(of *index) *index {
	return newLateIndex(of, indexLayout{
		runPrefix: walletRunPrefix, pagePrefix: walletRunPagePrefix, subjectsAt: withBalances(walletTable, walletSubjects),
	})
}

// newLateIndex returns an index that IndexWallets fills.
func newLateIndex(of *index, layout indexLayout) *index {
	scanner := *of.store
	scanner.index = of
	scanner.uncached = true

	layout.restore = (*index).stopAtHole

	return &index{indexLayout: layout, store: &scanner, runRows: runRows, spare: of.spare, floor: of.floor}
}

// walletSubjects returns the subjects of a height's wallets and of the entries that it paid, in ascending order.
func walletSubjects(wallets, balances []byte) []uint64 {
	var subjects []uint64

	for row := range slices.Chunk(wallets, walletRowSize) {
		subjects = append(subjects, idSubject(row))
	}

	for row := range slices.Chunk(balances, balanceRowSize) {
		if parseBalanceRow(row).Earned.Sign() > 0 {
			subjects = append(subjects, entrySubject(row))
		}
	}

	slices.Sort(subjects)

	return slices.Clone(slices.Compact(subjects)) // The repetitions would stay in memory.
}

// stopAtHole keeps the runs below the first table that none of them covers.
func (x *index) stopAtHole(stored []run) (st indexState, _ error) {
	for i, r := range stored {
		next, err := x.store.firstKeyFrom(heightKey(headPrefix, st.covered+1))
		if err != nil {
			return st, err
		}

		if next != 0 && next < r.first {
			x.discard(stored[i:]...)

			break
		}

		st.runs = append(st.runs, r)
		st.covered = r.last
	}

	return st, nil
}

// IndexWallets adds the heights that the indexes of wallets and of traits lack. It calls progress with a watermark
// after each step. Reads go on meanwhile, and a crash or the end of ctx loses at most the work for one run.
func (s *Store) IndexWallets(ctx context.Context, progress func(height uint64)) error {
	for ctx.Err() == nil {
		height, err := s.index.wallets.extend()
		if err != nil {
			return fmt.Errorf("indexing the heights of wallets: %w", err)
		}

		ofTraits, err := s.index.traits.extend()
		if err != nil {
			return fmt.Errorf("indexing the traits of intents: %w", err)
		}

		if height == 0 && ofTraits == 0 {
			return nil
		}

		progress(cmp.Or(height, ofTraits))
	}

	return ctx.Err()
}

// extend indexes the next tables, and returns the new watermark. It returns 0 if there are none.
func (x *index) extend() (uint64, error) {
	x.merging.Lock()
	defer x.merging.Unlock()

	st, err := x.current()
	if err != nil {
		return 0, err
	}

	next, err := x.store.firstKeyFrom(heightKey(headPrefix, st.last()+1))
	if next == 0 || err != nil {
		return 0, err
	}

	known := len(st.runs)

	if err := x.rebuild(&st, next+runHeights-1); err != nil {
		x.discard(st.runs[known:]...)

		return 0, err
	}

	x.mu.Lock()
	defer x.mu.Unlock()

	x.state = st

	return st.last(), nil
}

// LastHeightOf returns the newest height up to last that may have intents of a wallet, or 0 if none has any.
func (s *Store) LastHeightOf(wallet intent.Key, last uint64) (uint64, error) {
	return s.lastHeight(walletKey(wallet, last), idSubject(wallet[:]), last)
}

// LastEarningOf returns the newest height up to last that may have paid an entry for landing, or 0 if none has.
func (s *Store) LastEarningOf(mint intent.Key, entry uint32, last uint64) (uint64, error) {
	return s.lastHeight(balanceKey(mint, entry, last), entrySubject(appendEntryKey(nil, mint, entry)), last)
}

// lastHeight searches both layouts: the heights without tables by a key, and the others by a subject.
func (s *Store) lastHeight(key []byte, subject, last uint64) (uint64, error) {
	keyed, err := s.lastKeyUpTo(key)
	if err != nil {
		return 0, err
	}

	tabled, err := s.index.wallets.lastTable(subject, last)

	return max(keyed, tabled), err
}

// lastTable returns the newest height up to last whose tables may have a subject, or 0.
func (x *index) lastTable(subject, last uint64) (found uint64, _ error) {
	st, err := x.current()
	if err != nil {
		return 0, err
	}

	if last > st.last() {
		if height, err := x.store.lastKeyUpTo(heightKey(headPrefix, last)); height > st.last() || err != nil {
			return height, err
		}
	}

	err = x.descend(subject, last, func(height uint64) (bool, error) {
		found = height

		return false, nil
	})

	return found, err
}

// firstKeyFrom takes a key that ends with a height, and returns the lowest height from there that has such a key, or 0.
func (s *Store) firstKeyFrom(key []byte) (uint64, error) {
	return s.seekHeight(storage.Range{From: key})
}

// lastKeyUpTo is firstKeyFrom in the other direction.
func (s *Store) lastKeyUpTo(key []byte) (uint64, error) {
	return s.seekHeight(storage.Range{From: key, Reverse: true})
}

func (s *Store) seekHeight(r storage.Range) (height uint64, err error) {
	r.Prefix = r.From[:len(r.From)-8]
	r.KeysOnly = true

	err = s.bucket.Scan(r, func(key, _ []byte) bool {
		height = binary.BigEndian.Uint64(key[len(r.Prefix):])

		return false
	})

	return height, err
}
