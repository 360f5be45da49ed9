package records

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/storage"
)

// A settled height with a record that cannot be read becomes a gap, whoever finds that out. Readers then name it as
// they name pruned heights, and nothing waits for it.

// damagedHeights has the heights that are marked as damaged. It is loaded at the first use.
type damagedHeights struct {
	mu     sync.Mutex
	loaded bool
	list   []uint64 // list ascends. It is replaced and never changed.
}

// damaged returns the marked heights in ascending order. Some may have been pruned since.
func (s *Store) damaged() ([]uint64, error) {
	d := &s.index.damaged

	d.mu.Lock()
	defer d.mu.Unlock()

	if d.loaded {
		return d.list, nil
	}

	list, err := s.heightsOf(damagedPrefix)
	if err != nil {
		return nil, fmt.Errorf("reading which heights are damaged: %w", err)
	}

	d.list = list
	d.loaded = true
	return list, nil
}

// heightsOf returns the heights that have a key with a prefix, in ascending order.
func (s *Store) heightsOf(prefix byte) (list []uint64, err error) {
	err = s.bucket.Scan(storage.Range{Prefix: []byte{prefix}, KeysOnly: true}, func(key, _ []byte) bool {
		list = append(list, binary.BigEndian.Uint64(key[1:]))
		return true
	})
	return list, err
}

// markDamaged makes a gap of a settled height.
func (s *Store) markDamaged(height uint64) error {
	if _, err := s.damaged(); err != nil {
		return err
	}

	d := &s.index.damaged

	d.mu.Lock()
	defer d.mu.Unlock()

	at, marked := slices.BinarySearch(d.list, height)
	if marked {
		return nil
	}

	batch := s.store.FreeingBatch()
	batch.Set(s.bucket, heightKey(damagedPrefix, height), nil)

	if err := batch.Commit(storage.Durable); err != nil {
		return fmt.Errorf("noting that height %d is damaged: %w", height, err)
	}

	d.list = slices.Insert(slices.Clone(d.list), at, height)
	return nil
}

// isDamage reports whether an error means that a record is lost for good.
func isDamage(err error) bool {
	return errors.Is(err, storage.ErrCorrupted) || errors.Is(err, errDecode)
}

// orGap returns nil for an error in reading a settled height that means that the height is a gap. It marks the height
// if it is damaged.
func (s *Store) orGap(height uint64, err error) error {
	switch {
	case errors.Is(err, errPruned):
		return nil
	case isDamage(err):
		return s.markDamaged(height)
	}
	return err
}

// Damaged returns the heights that are gaps because a record of theirs cannot be read, and that are not pruned yet.
func (s *Store) Damaged() (Gaps, error) {
	deleted, err := s.Deleted()
	if err != nil {
		return nil, err
	}

	list, err := s.damaged()

	var gaps Gaps

	for _, height := range list {
		if deleted.Holds(height) {
			gaps = gaps.with(Gap{height, height})
		}
	}
	return gaps, err
}

// lastSettled returns the newest height that this node has merged, or 0.
func (s *Store) lastSettled() (uint64, error) {
	t, err := s.Totals()
	if err != nil {
		return 0, err
	}
	return t.Height, nil
}

// Verify reads the rounds and tables of all heights that this node holds, and makes gaps of those that are damaged.
// Reads do that too, so it only serves to find damage before a user does.
func (s *Store) Verify(ctx context.Context) error {
	last, err := s.lastSettled()
	if err != nil {
		return err
	}

	for height := uint64(1); ctx.Err() == nil; height++ {
		gaps, err := s.Gaps()
		if err != nil {
			return err
		}
		if height = gaps.Next(height); height > last {
			return nil
		}
		if err := s.orGap(height, s.verifyHeight(height)); err != nil {
			return fmt.Errorf("checking height %d: %w", height, err)
		}
	}
	return ctx.Err()
}

// verifyHeight reads the large values of a settled height. It bypasses the cache, which it would only empty.
func (s *Store) verifyHeight(height uint64) error {
	snap, err := s.store.Snapshot()
	if err != nil {
		return err
	}
	defer snap.Close()

	kept, err := snap.Get(s.bucket, []byte{keptPrefix})
	if err != nil || (len(kept) == 8 && height < binary.BigEndian.Uint64(kept)) {
		return err
	}

	var r storedRound

	whole, err := s.getIn(snap, heightKey(roundPrefix, height), &r)
	if whole && r.Body != nil {
		var body []byte

		body, err = s.encodedBody(snap, r.Body)
		whole = body != nil
	}
	if err == nil && !whole {
		err = fmt.Errorf("%w: its round is missing", storage.ErrCorrupted)
	}
	if err != nil {
		return err
	}
	return s.verifyPages(snap, height)
}

// verifyPages checks that a height has as many readable pages as its head names.
func (s *Store) verifyPages(snap *storage.Snapshot, height uint64) error {
	head, err := snap.Get(s.bucket, heightKey(headPrefix, height))
	if err != nil {
		return err
	}

	want := 0

	for kind := range tableKinds {
		if rows, _, _ := parseHead(head, kind); rows > inlineRows {
			want += kind.pages(rows)
		}
	}

	got := 0

	err = snap.Scan(s.bucket, storage.Range{Prefix: heightKey(pagePrefix, height)}, func(_, _ []byte) bool {
		got++
		return true
	})
	if err == nil && got < want {
		return fmt.Errorf("%w: %d of its %d pages are there", storage.ErrCorrupted, got, want)
	}
	return err
}
