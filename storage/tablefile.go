package storage

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/dgraph-io/badger/v4/fb"
	"github.com/dgraph-io/badger/v4/pb"
	"google.golang.org/protobuf/proto"
)

// A table is blocks and then their index (table/builder.go in Badger). Each ends with its checksum and the length of
// that. Badger can check blocks as it reads them, but takes one that fails for the end of the table, and its keys for
// absent. So the store checks them itself.

const (
	// lengthSize is the size of a length in a table or in the manifest, in bytes.
	lengthSize = 4
	// maxTableChecksum is the size of the longest encoded CRC, in bytes: a tag and a varint.
	maxTableChecksum = 1 + binary.MaxVarintLen32
)

// checkTable checks the index and all blocks of a table, and returns the newest version of its keys.
func checkTable(f *checkedFile) (version uint64, err error) { return checkLastBlocks(f, math.MaxInt) }

// checkLastBlocks is checkTable for the index and at most n blocks.
func checkLastBlocks(f *checkedFile, n int) (version uint64, err error) {
	var data []byte

	err = f.verify(func() (suspects []int64, err error) {
		data, suspects, err = readTableIndex(f)
		return append(suspects, bitsOf(f.size-2*lengthSize-maxTableChecksum, f.size)...), err
	})
	if err != nil {
		return 0, err
	}

	var (
		place fb.BlockOffset
		buf   []byte
	)

	index := fb.GetRootAsTableIndex(data, 0)
	for i := max(0, index.OffsetsLength()-n); i < index.OffsetsLength(); i++ {
		index.Offsets(&place, i)

		if err := checkBlock(f, &buf, int64(place.Offset()), int64(place.Len())); err != nil {
			return 0, err
		}
	}
	return index.MaxVersion(), nil
}

// readTableIndex returns the index of a table. A table that is cut short at any place ends differently.
func readTableIndex(f *checkedFile) (index []byte, suspects []int64, err error) {
	const most = 2*lengthSize + maxTableChecksum

	tail, err := f.read(nil, f.size-most, most)
	if err != nil {
		return nil, nil, err
	}

	tail, sum, err := cutChecksum(tail)
	if err != nil {
		return nil, nil, err
	}

	size := int64(binary.BigEndian.Uint32(tail[len(tail)-lengthSize:]))
	at := f.size - most + int64(len(tail)) - lengthSize - size

	if size == 0 {
		return nil, nil, fmt.Errorf("%w: the table has no index", ErrCorrupted)
	}
	if index, err = f.read(nil, at, size); err != nil {
		return nil, nil, err
	}

	suspects, err = compareChecksum(index, at, sum)
	return index, suspects, err
}

// checkBlock checks one block of a table. It reads it into buf.
func checkBlock(f *checkedFile, buf *[]byte, at, size int64) error {
	return f.verify(func() (suspects []int64, err error) {
		if *buf, err = f.read(*buf, at, size); err != nil {
			return nil, err
		}

		data, sum, err := cutChecksum(*buf)
		if err == nil {
			suspects, err = compareChecksum(data, at, sum)
		}
		if err == nil {
			return nil, nil
		}
		return append(suspects, bitsOf(at+size-lengthSize-maxTableChecksum, at+size)...), err
	})
}

// cutChecksum parses the checksum at the end of b, and returns what precedes it.
func cutChecksum(b []byte) (before []byte, sum uint32, err error) {
	if end := len(b) - lengthSize; end >= maxTableChecksum {
		if size := binary.BigEndian.Uint32(b[end:]); size <= maxTableChecksum {
			var c pb.Checksum

			start := end - int(size)
			if proto.Unmarshal(b[start:end], &c) == nil && c.Algo == pb.Checksum_CRC32C && c.Sum <= math.MaxUint32 {
				return b[:start], uint32(c.Sum), nil
			}
		}
	}
	return nil, 0, fmt.Errorf("%w: a checksum is missing, as in a table that is cut short", ErrCorrupted)
}
