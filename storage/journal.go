package storage

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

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

// commitLarge writes ops through the journal. Readers see all of them or none.
func (s *Store) commitLarge(ops []op) error {
	s.journal.Lock()
	defer s.journal.Unlock()
	parts, digest := 0, sha256.New()
	for part := range splitOps(ops) {
		digest.Write(part)
		parts++
		if err := s.commitSmall([]op{{journalKey(uint32(parts - 1)), part}}); err != nil {
			return errors.Join(err, s.dropJournal(parts))
		}
	}

	if err := s.flush(); err != nil {
		return err
	}

	record := binary.BigEndian.AppendUint32(digest.Sum(nil), uint32(parts))
	if err := s.commitSmall([]op{{journalKey(journalCommit), record}}); err != nil {
		return errors.Join(err, s.dropJournal(parts))
	}

	if err := s.flush(); err != nil {
		return err
	}

	s.view.Lock()
	err := s.apply(ops)
	s.view.Unlock()
	if err != nil {
		return s.fail(err)
	}

	if err := s.dropJournal(parts); err != nil {
		return s.fail(err)
	}

	return nil
}

// apply writes ops in as many transactions as needed, and flushes them.
func (s *Store) apply(ops []op) error {
	for len(ops) > 0 {
		n, bytes := 0, 0
		for n < len(ops) && n < applyOps && (n == 0 || bytes+len(ops[n].key)+len(ops[n].value) <= applyBytes) {
			bytes += len(ops[n].key) + len(ops[n].value)
			n++
		}
		if err := s.commit(ops[:n]); err != nil {
			return err
		}
		ops = ops[n:]
	}
	return s.flush()
}

// dropJournal removes the journal, the commit record first: parts without it are ignored.
func (s *Store) dropJournal(parts int) error {
	ops := []op{{journalKey(journalCommit), nil}}
	for i := range parts {
		ops = append(ops, op{journalKey(uint32(i)), nil})
	}
	return s.apply(ops)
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

	ops, err := joinOps(parts, record)
	if err != nil {
		return err
	}

	if err := s.apply(ops); err != nil {
		return err
	}

	return s.dropJournal(len(parts))
}

// splitOps encodes ops as journal parts, one at a time.
func splitOps(ops []op) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for rest := ops; len(rest) > 0; {
			part := make([]byte, 0, journalPart+valueThreshold)
			for len(rest) > 0 && len(part) < journalPart {
				part, rest = appendOp(part, rest[0]), rest[1:]
			}
			if !yield(part) {
				return
			}
		}
	}
}

// appendOp appends uvarint(key length), key, uvarint(0 to delete, else value length + 1), value.
func appendOp(b []byte, o op) []byte {
	b = append(binary.AppendUvarint(b, uint64(len(o.key))), o.key...)
	if o.value == nil {
		return binary.AppendUvarint(b, 0)
	}
	return append(binary.AppendUvarint(b, uint64(len(o.value))+1), o.value...)
}

// joinOps decodes the parts that splitOps made, and checks them against the commit record.
func joinOps(parts [][]byte, record []byte) ([]op, error) {
	digest := sha256.New()
	for _, part := range parts {
		digest.Write(part)
	}

	want := binary.BigEndian.AppendUint32(digest.Sum(nil), uint32(len(parts)))
	if string(want) != string(record) {
		return nil, fmt.Errorf("%w: the journal of a committed batch is incomplete", ErrCorrupted)
	}

	var ops []op
	for _, part := range parts {
		for len(part) > 0 {
			o, rest, err := readOp(part)
			if err != nil {
				return nil, err
			}

			ops, part = append(ops, o), rest
		}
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
