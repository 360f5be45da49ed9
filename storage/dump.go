package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/ipfs/go-cid"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// A dump is a backup in Badger's format: records that each have a length as u64, and a pb.KVList of that length.
//
// Badger's Stream.Backup does not write it, because that queues up to a gigabyte for a slow reader, cannot use a
// Snapshot, and reports success after a failed read. DB.Load does not read it, because that trusts the lengths, and
// ends the process on a full volume.

const (
	// dumpRecordBytes is the size at which a record ends. It fits into one transaction.
	dumpRecordBytes = applyBytes
	// MaxDumpRecord bounds a record, in bytes. Its last value can be as large as a value log.
	MaxDumpRecord = valueLogSize + 4*dumpRecordBytes

	dumpLengthBytes = 8
	// dumpEntryBytes is more than an entry takes beside its key and its value.
	dumpEntryBytes = 32
)

// ErrBadDump means that bytes are not a record of a dump.
var ErrBadDump = errors.New("it is not a record of a database")

// Keys selects the keys of a store that begin with one of its prefixes.
type Keys [][]byte

// AllKeys selects every key.
func AllKeys() Keys { return Keys{nil} }

// SchemaKeys selects the versions of the store and of its buckets.
func SchemaKeys() Keys { return Keys{[]byte(schemaPrefix)} }

// BucketKeys selects the keys of a bucket that begin with a prefix.
func BucketKeys(bucket string, prefix ...byte) Keys {
	return Keys{append([]byte(bucket+separator), prefix...)}
}

// PinnedKeys selects the blocks that some owners pin, and those pins. It reads the pins of all owners.
func (n *Snapshot) PinnedKeys(owners ...string) (Keys, error) {
	var keys Keys

	pins := &Bucket{store: n.store, name: pinsBucket, prefix: []byte(pinsBucket + separator)}

	err := n.Scan(pins, Range{}, func(key, value []byte) bool {
		if id, err := cid.Cast(value); err == nil && slices.Contains(owners, string(key[multihashLen:])) {
			keys = append(keys, pins.key(key), blockKey(id))
		}

		return true
	})

	return keys, err
}

// disjoint returns the same selection in ascending order, and without a prefix that another one covers.
func (k Keys) disjoint() (list Keys) {
	for _, prefix := range slices.SortedFunc(slices.Values(k), bytes.Compare) {
		if len(list) == 0 || !bytes.HasPrefix(prefix, list[len(list)-1]) {
			list = append(list, prefix)
		}
	}

	return list
}

// contains reports whether a disjoint selection has a key.
func (k Keys) contains(key []byte) bool {
	at, found := slices.BinarySearchFunc(k, key, bytes.Compare)

	return found || (at > 0 && bytes.HasPrefix(key, k[at-1]))
}

// isTransient reports whether a key serves only a write of this store, as those of the journal do.
func isTransient(key []byte) bool {
	return key[0] == systemMark && !bytes.HasPrefix(key, []byte(schemaPrefix))
}

// Dump passes the keys that are in only and not in except to emit, a record at a time, which emit must not keep.
// Like the start after a crash, it leaves out the values that the disk has lost. The store must not be on a Medium.
func (n *Snapshot) Dump(only, except Keys, emit func(record []byte) error) error {
	d := &dumper{except: except.disjoint(), emit: emit}

	items := n.txn.NewIterator(badger.IteratorOptions{})
	defer items.Close()

	for _, prefix := range only.disjoint() {
		for items.Seek(prefix); items.ValidForPrefix(prefix); items.Next() {
			if err := d.add(items.Item()); err != nil {
				return err
			}
		}
	}

	return d.flush()
}

// A dumper collects entries into records.
type dumper struct {
	except Keys // except is disjoint.
	emit   func(record []byte) error

	entries []*pb.KV
	size    int    // size is at least that of the encoded entries.
	record  []byte // record is the buffer of the previous record.
}

func (d *dumper) add(item *badger.Item) error {
	if isTransient(item.Key()) || d.except.contains(item.Key()) {
		return nil
	}

	value, err := valueOf(item)
	if errors.Is(err, errLostValue) {
		return nil
	}

	if err != nil {
		return fmt.Errorf("read the key %q: %w", item.Key(), err)
	}

	d.entries = append(d.entries, &pb.KV{Key: item.KeyCopy(nil), Value: value, Version: item.Version()})
	d.size += len(item.Key()) + len(value) + dumpEntryBytes

	if d.size < dumpRecordBytes {
		return nil
	}

	return d.flush()
}

func (d *dumper) flush() (err error) {
	if len(d.entries) == 0 {
		return nil
	}

	list := &pb.KVList{Kv: d.entries}
	length := binary.LittleEndian.AppendUint64(d.record[:0], uint64(proto.Size(list)))

	d.record, err = proto.MarshalOptions{}.MarshalAppend(length, list)
	if err != nil {
		return fmt.Errorf("encode a record of the database: %w", err)
	}

	d.entries = nil
	d.size = 0

	return d.emit(d.record)
}

// parseDumpRecord returns the writes of a record. It decodes one entry at a time, which bounds their number.
func parseDumpRecord(record []byte) (ops []op, _ error) {
	if len(record) < dumpLengthBytes || binary.LittleEndian.Uint64(record) != uint64(len(record)-dumpLengthBytes) {
		return nil, fmt.Errorf("%w: its length is wrong", ErrBadDump)
	}

	for rest := record[dumpLengthBytes:]; len(rest) > 0; {
		var one pb.KVList

		_, _, size := protowire.ConsumeField(rest)
		if size < 0 || proto.Unmarshal(rest[:size], &one) != nil || len(one.Kv) != 1 {
			return nil, fmt.Errorf("%w: entry %d does not decode", ErrBadDump, len(ops))
		}

		entry := one.Kv[0]
		if len(entry.Key) == 0 || isTransient(entry.Key) || len(ops) > dumpRecordBytes/dumpEntryBytes {
			return nil, fmt.Errorf("%w: no dump has its entry %d", ErrBadDump, len(ops))
		}

		if entry.Value == nil {
			entry.Value = []byte{}
		}

		ops = append(ops, op{key: entry.Key, value: entry.Value})
		rest = rest[size:]
	}

	return ops, nil
}
