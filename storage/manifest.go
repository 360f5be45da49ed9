package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/dgraph-io/badger/v4/pb"
	"google.golang.org/protobuf/proto"
)

// The manifest lists the tables of a database (manifest.go in Badger). It is manifestHeader and then records: a length,
// a checksum, and changes of the list.

const (
	// manifestHeader is Badger's magic text and the version of its format.
	manifestHeader = "Bdgr\x00\x00\x00\x08"
	// recordHeader is the size of a record's length and checksum, in bytes.
	recordHeader = 2 * lengthSize
)

// readManifest returns the numbers of the tables that a manifest lists. Like Badger, it ignores a last record that is
// cut short, because a crash leaves one.
func readManifest(f *checkedFile) (listed map[uint64]bool, err error) {
	if err := f.verify(expectBytes(f, manifestHeader)); err != nil {
		return nil, err
	}

	listed = map[uint64]bool{}

	for at := int64(len(manifestHeader)); at+recordHeader <= f.size; {
		var record []byte

		err := f.verify(func() (suspects []int64, err error) {
			record, suspects, err = readRecord(f, at)
			return append(suspects, bitsOf(at, at+recordHeader)...), err
		})
		if errors.Is(err, io.ErrUnexpectedEOF) {
			break
		}
		if err == nil {
			err = applyRecord(listed, record)
		}
		if err != nil {
			return nil, err
		}

		at += recordHeader + int64(len(record))
	}
	return listed, nil
}

// expectBytes returns the check that a file begins with a text.
func expectBytes(f *checkedFile, want string) partCheck {
	return func() ([]int64, error) {
		got, err := f.read(nil, 0, int64(len(want)))
		if err != nil || string(got) == want {
			return nil, err
		}
		return bitsOf(0, int64(len(want))), fmt.Errorf("%w: the file's header is wrong", ErrCorrupted)
	}
}

func readRecord(f *checkedFile, at int64) (record []byte, suspects []int64, err error) {
	header, err := f.read(nil, at, recordHeader)
	if err != nil {
		return nil, nil, err
	}

	size := int64(binary.BigEndian.Uint32(header))
	if at+recordHeader+size > f.size {
		return nil, nil, io.ErrUnexpectedEOF
	}
	if record, err = f.read(nil, at+recordHeader, size); err != nil {
		return nil, nil, err
	}

	suspects, err = compareChecksum(record, at+recordHeader, binary.BigEndian.Uint32(header[lengthSize:]))
	return record, suspects, err
}

func applyRecord(listed map[uint64]bool, record []byte) error {
	var set pb.ManifestChangeSet
	if err := proto.Unmarshal(record, &set); err != nil {
		return fmt.Errorf("%w: %w", ErrCorrupted, err)
	}

	for _, change := range set.Changes {
		if change.Op == pb.ManifestChange_CREATE {
			listed[change.Id] = true
		} else {
			delete(listed, change.Id)
		}
	}
	return nil
}

// encodeManifest returns a manifest that has all tables in level 0, where they may overlap.
func encodeManifest(tables []uint64) ([]byte, error) {
	var set pb.ManifestChangeSet
	for _, id := range tables {
		set.Changes = append(set.Changes, &pb.ManifestChange{Id: id, Op: pb.ManifestChange_CREATE})
	}

	record, err := proto.Marshal(&set)
	header := binary.BigEndian.AppendUint32([]byte(manifestHeader), uint32(len(record)))
	return slices.Concat(binary.BigEndian.AppendUint32(header, checksum(record)), record), err
}
