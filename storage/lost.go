package storage

import (
	"context"
	"fmt"
	"strings"

	"github.com/dgraph-io/badger/v4"
)

// tailCommits is how many of the last commits are checked after a crash. A version that did not
// flush each write has made far fewer in the seconds that the system takes to write its cache.
const tailCommits = 1 << 14

// errLostValue means that a key is on disk and the bytes of its value are not.
var errLostValue = fmt.Errorf("%w: a stored value has lost its bytes", ErrCorrupted)

// valueOf returns a copy of an item's value. Where Badger cannot read the value log, or finds a wrong
// checksum, it returns an empty value and no error; the pointer still has the size.
func valueOf(item *badger.Item) ([]byte, error) {
	value, err := item.ValueCopy([]byte{})
	if err == nil && len(value) == 0 && item.ValueSize() > 0 {
		return nil, errLostValue
	}
	return value, err
}

// DropLost deletes the keys of a bucket whose values cannot be read. It is for a bucket that a start
// reads whole, and whose owner can do without any record. Open does the same to the last commits
// before a crash.
func (s *Store) DropLost(bucket string) error {
	if err := s.acquireFreeing(); err != nil {
		return err
	}
	defer s.users.Done()
	return s.dropLost(badger.IteratorOptions{Prefix: []byte(bucket + separator)})
}

func (s *Store) dropLost(keys badger.IteratorOptions) error {
	lost, err := findLost(context.Background(), s.db, keys)
	if err != nil {
		return err
	}

	deletions := make([]op, len(lost))
	for i, key := range lost {
		owner := "blocks"
		if key[0] != '/' {
			owner, _, _ = strings.Cut(string(key), separator)
		}
		s.damage.add(s.log, fmt.Sprintf("unreadable records of %q are deleted", owner), "key", fmt.Sprintf("%q", key))
		deletions[i] = op{key: key}
	}
	return s.commitEach(deletions)
}

// findLost returns the keys whose values cannot be read. The journal's are left to replay.
func findLost(ctx context.Context, db *badger.DB, keys badger.IteratorOptions) (lost [][]byte, err error) {
	err = db.View(func(txn *badger.Txn) error {
		it := txn.NewIterator(keys)
		defer it.Close()
		for it.Rewind(); it.Valid() && ctx.Err() == nil; it.Next() {
			item := it.Item()
			if item.ValueSize() < valueThreshold/2 || item.Key()[0] == systemMark {
				continue
			}

			if _, err := valueOf(item); err != nil {
				lost = append(lost, item.KeyCopy(nil))
			}
		}
		return ctx.Err()
	})
	return lost, err
}
