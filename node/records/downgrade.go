package records

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/storage"
)

// A store keeps keyedSchema, that of the releases with one key per intent, wallet and balance, until it gets a round or
// a table that they would not find. From then on they refuse it.
const (
	keyedSchema  = 2
	tablesSchema = 3
)

// openBucket opens the bucket in either schema. The records of keyedSchema need no migration.
func openBucket(store *storage.Store) (*storage.Bucket, error) {
	bucket, err := store.Bucket(bucketName, shorten)
	if errors.Is(err, storage.ErrNewer) {
		return store.Bucket(bucketName, shorten, func(*storage.Bucket, *storage.Batch) error { return nil })
	}
	return bucket, err
}

// Downgrade rewrites the records of a data directory in the layout of the releases without tables, which then open it
// again. It returns the number of heights whose tables it has rewritten. It can be interrupted and repeated.
//
// It returns a *SpaceError, before it rewrites anything, if it estimates that the volume is too small.
func Downgrade(ctx context.Context, dir string) (heights int, err error) {
	return downgrade(ctx, dir, (*storage.Store).Spare)
}

// DowngradeUnchecked is Downgrade without the estimate. It stops when the volume is full.
func DowngradeUnchecked(ctx context.Context, dir string) (heights int, err error) {
	return downgrade(ctx, dir, func(*storage.Store) uint64 { return math.MaxUint64 })
}

func downgrade(ctx context.Context, dir string, spare func(*storage.Store) uint64) (heights int, err error) {
	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()

	s, err := Open(store)
	if err != nil {
		return 0, err
	}

	if err := s.checkSpace(spare(store)); err != nil {
		return 0, err
	}

	err = s.rewriteEach(ctx, headPrefix, func(batch *storage.Batch, height uint64) error {
		heights++
		if err := s.tablesToKeys(batch, height); !isDamage(err) {
			return err
		}
		return errors.Join(s.markDamaged(height), s.deleteTables(batch, height))
	})
	if err == nil {
		err = s.rewriteEach(ctx, roundBodyPrefix, s.joinRound)
	}
	if err == nil {
		err = s.deleteLeftovers()
	}
	if err == nil {
		err = s.damageToGaps()
	}
	if err == nil {
		err = store.Sync()
	}
	if err != nil {
		return 0, fmt.Errorf("rewriting the history: %w", err)
	}

	batch := store.Batch()
	batch.SetSchema(s.bucket, keyedSchema)
	return heights, batch.Commit(storage.Durable)
}

// rewriteEach commits one batch for each key that begins with a prefix and a height.
func (s *Store) rewriteEach(ctx context.Context, prefix byte, rewrite func(*storage.Batch, uint64) error) error {
	var bad error

	err := s.bucket.Scan(storage.Range{Prefix: []byte{prefix}, KeysOnly: true}, func(key, _ []byte) bool {
		batch, height := s.store.Batch(), binary.BigEndian.Uint64(key[1:])
		if bad = rewrite(batch, height); bad == nil {
			bad = batch.Commit(storage.Buffered)
		}
		if bad != nil {
			bad = fmt.Errorf("height %d: %w", height, bad)
		}
		return bad == nil && ctx.Err() == nil
	})
	return cmp.Or(err, bad, ctx.Err())
}

func (s *Store) tablesToKeys(batch *storage.Batch, height uint64) error {
	rows, err := s.rowsOf(height, outcomeTable, walletTable, balanceTable)
	if err != nil {
		return err
	}

	h := &heightDraft{outcomes: rows[outcomeTable], balances: rows[balanceTable]}
	for index := range len(h.outcomes) / outcomeRowSize {
		h.indexes = append(h.indexes, uint32(index))
	}

	for row := range slices.Chunk(rows[walletTable], walletRowSize) {
		index := int(binary.BigEndian.Uint32(row[keySize:]))
		if index >= len(h.indexes) {
			return errDecode
		}

		h.parties = append(append(h.parties, row...), h.outcomes[index*outcomeRowSize:][:idSize]...)
	}

	if err := s.setKeys(batch, height, h); err != nil {
		return err
	}
	return s.deleteTables(batch, height)
}

// joinRound stores a round and its body as one record.
func (s *Store) joinRound(batch *storage.Batch, height uint64) error {
	r, err := s.Round(height)
	if err != nil {
		return err
	}

	if r == nil {
		batch.Delete(s.bucket, heightKey(roundPrefix, height))
	} else {
		data, err := cbor.Marshal(r)
		if err != nil {
			return err
		}

		batch.Set(s.bucket, heightKey(roundPrefix, height), data)
	}
	return s.deletePrefix(batch, heightKey(roundBodyPrefix, height))
}

// deleteLeftovers deletes the index, pages without a head, and the balances of pruned heights. The second release would
// take such a balance for the last one before the heights that are kept.
func (s *Store) deleteLeftovers() error {
	for _, prefix := range []byte{runPrefix, runPagePrefix, walletRunPrefix, walletRunPagePrefix, pagePrefix} {
		if err := s.deleteAll([]byte{prefix}, func([]byte) bool { return true }); err != nil {
			return err
		}
	}

	kept, err := s.bucket.Get([]byte{keptPrefix})
	if err != nil || len(kept) != 8 {
		return err
	}
	return s.deleteAll([]byte{balancePrefix}, func(key []byte) bool {
		return binary.BigEndian.Uint64(key[len(key)-8:]) < binary.BigEndian.Uint64(kept)
	})
}

// damageToGaps lists the damaged heights as earlier releases list skipped ones.
func (s *Store) damageToGaps() error {
	damaged, err := s.Damaged()
	if err != nil || len(damaged) == 0 {
		return err
	}

	gaps, err := s.Gaps()
	if err != nil {
		return err
	}

	batch := s.store.Batch()
	batch.Set(s.bucket, []byte{gapsPrefix}, gaps.encode())
	return batch.Commit(storage.Buffered)
}
