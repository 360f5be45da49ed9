package storage

import (
	"fmt"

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

// dropLostTail deletes the keys of the last commits whose values did not reach the disk, so that the
// node does not fail on them at every start. The journal's are left to replay.
func (s *Store) dropLostTail() error {
	var lost []op
	err := s.db.View(func(txn *badger.Txn) error {
		it := txn.NewIterator(badger.IteratorOptions{SinceTs: max(txn.ReadTs(), tailCommits) - tailCommits})
		defer it.Close()
		for it.Rewind(); it.Valid(); it.Next() {
			item := it.Item()
			if item.ValueSize() < valueThreshold/2 || item.Key()[0] == systemMark {
				continue
			}

			if _, err := valueOf(item); err != nil {
				s.log.Warn("a value was lost in a crash, and its key is deleted", "key", fmt.Sprintf("%q", item.Key()))
				lost = append(lost, op{key: item.KeyCopy(nil)})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.commitEach(lost)
}
