package storage

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/dgraph-io/badger/v4"
)

// A batch that does not fit into one Badger transaction (15 % of a memtable: 0.3 to 1.2 MB) goes through a journal. Its parts are
// written first, then a commit record, then the keys, and finally the journal is removed. After a crash before the commit record
// nothing of the batch remains; after a later crash the next Open completes it.
const (
	journalPrefix = "!journal" + separator
	journalPart   = 256 << 10           // bytes of operations per part; parts go to the value log
	journalCommit = uint32(0xFFFF_FFFF) // the commit record's part number: it sorts after all parts
	applyBytes    = 256 << 10           // bytes per transaction while the journal is applied
	applyOps      = 1000
)

func journalKey(part uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte(journalPrefix), part)
}

// commitLarge writes the parts of a batch through the journal. Readers see all of them or none.
func (s *Store) commitLarge(parts [][]byte) error {
	s.journal.Lock()
	defer s.journal.Unlock()
	for n, part := range parts {
		if err := s.commitSmall([]op{{journalKey(uint32(n)), part}}); err != nil {
			return errors.Join(err, s.dropJournal(n+1))
		}
	}

	if err := s.flush(); err != nil {
		return err
	}

	if err := s.commitSmall([]op{{journalKey(journalCommit), commitRecord(parts)}}); err != nil {
		return errors.Join(err, s.dropJournal(len(parts)))
	}

	if err := s.flush(); err != nil {
		return err
	}

	s.view.Lock()
	err := s.apply(parts)
	s.view.Unlock()
	if err != nil {
		return s.fail(err)
	}

	if err := s.dropJournal(len(parts)); err != nil {
		return s.fail(err)
	}

	return nil
}

// commitRecord returns the record that commits parts: their SHA-256 and their number.
func commitRecord(parts [][]byte) []byte {
	digest := sha256.New()
	for _, part := range parts {
		digest.Write(part)
	}
	return binary.BigEndian.AppendUint32(digest.Sum(nil), uint32(len(parts)))
}

// apply writes the operations of parts, and flushes them.
func (s *Store) apply(parts [][]byte) (err error) {
	var ops []op
	for _, part := range parts {
		if ops, err = appendOps(ops[:0], part); err != nil {
			return err
		}
		if err := s.commitEach(ops); err != nil {
			return err
		}
	}
	return s.flush()
}

// commitEach writes ops in as many transactions as needed.
func (s *Store) commitEach(ops []op) error {
	for len(ops) > 0 {
		n, size := 0, 0
		for n < len(ops) && n < applyOps && (n == 0 || size+ops[n].treeSize() <= applyBytes) {
			size += ops[n].treeSize()
			n++
		}
		if err := s.commit(ops[:n]); err != nil {
			return err
		}
		ops = ops[n:]
	}
	return nil
}

// dropJournal removes the journal, the commit record first: parts without it are ignored.
func (s *Store) dropJournal(parts int) error {
	deletions := appendOp(nil, op{journalKey(journalCommit), nil})
	for i := range parts {
		deletions = appendOp(deletions, op{journalKey(uint32(i)), nil})
	}
	return s.apply([][]byte{deletions})
}

// replay completes or discards the batch that a crash interrupted.
func (s *Store) replay() error {
	var parts [][]byte
	var record []byte
	err := s.db.View(func(txn *badger.Txn) error {
		it := txn.NewIterator(badger.IteratorOptions{Prefix: []byte(journalPrefix)})
		defer it.Close()
		for it.Rewind(); it.Valid(); it.Next() {
			value, err := it.Item().ValueCopy([]byte{})
			if err != nil {
				return err
			}

			if binary.BigEndian.Uint32(it.Item().Key()[len(journalPrefix):]) == journalCommit {
				record = value
			} else {
				parts = append(parts, value)
			}
		}

		return nil
	})
	if err != nil || (record == nil && parts == nil) {
		return err
	}
	if record == nil {
		return s.dropJournal(len(parts))
	}

	if !bytes.Equal(record, commitRecord(parts)) {
		return fmt.Errorf("%w: the journal of a committed batch is incomplete", ErrCorrupted)
	}
	if err := s.apply(parts); err != nil {
		return err
	}

	return s.dropJournal(len(parts))
}

// appendOp appends uvarint(key length), key, uvarint(0 to delete, else value length + 1), value.
func appendOp(b []byte, o op) []byte {
	b = append(binary.AppendUvarint(b, uint64(len(o.key))), o.key...)
	if o.value == nil {
		return binary.AppendUvarint(b, 0)
	}
	return append(binary.AppendUvarint(b, uint64(len(o.value))+1), o.value...)
}

// appendOps appends the operations of a part, which share its memory.
func appendOps(ops []op, part []byte) ([]op, error) {
	for len(part) > 0 {
		o, rest, err := readOp(part)
		if err != nil {
			return nil, err
		}
		ops, part = append(ops, o), rest
	}
	return ops, nil
}

func readOp(b []byte) (op, []byte, error) {
	key, b, err := readField(b, 0)
	if err != nil {
		return op{}, nil, err
	}
	if len(b) > 0 && b[0] == 0 {
		return op{key, nil}, b[1:], nil
	}
	value, b, err := readField(b, 1)
	if err != nil {
		return op{}, nil, err
	}
	return op{key, value}, b, nil
}

// readField reads a length, subtracts shift, and reads as many bytes.
func readField(b []byte, shift uint64) (field, rest []byte, err error) {
	n, w := binary.Uvarint(b)
	if w <= 0 || n < shift || n-shift > uint64(len(b)-w) {
		return nil, nil, fmt.Errorf("%w: a journal part is cut short", ErrCorrupted)
	}
	end := w + int(n-shift)
	return b[w:end:end], b[end:], nil
}
