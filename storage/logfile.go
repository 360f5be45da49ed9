package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"

	"github.com/dgraph-io/badger/v4/y"
)

// A write-ahead log or value log is a header and then entries (memtable.go in Badger). An entry has two bytes of flags,
// the lengths of its key and value and its expiry as varints, the key, the value, and a checksum of all that. Badger
// takes the first entry that it cannot read for the end of a log. It cuts the newest logs there at a start, and moves
// only the values before it when it collects an older one.

const (
	// logHeader is the size of a log's header, in bytes. Badger writes it before anything else.
	logHeader = 20
	// noKeyID begins the header of a log that is not encrypted. The rest of the header is then unused.
	noKeyID = "\x00\x00\x00\x00\x00\x00\x00\x00"
	// maxEntryHeader is the size of an entry's flags and varints at most, and versionSize that of the end of its key.
	maxEntryHeader = 2 + 2*binary.MaxVarintLen32 + 1
	versionSize    = 8
	// maxEntryKey is the length of the longest key that Badger reads.
	maxEntryKey = 1 << 16
	// searchWindow is how many bytes are read at once in the search for an entry.
	searchWindow = 1 << 20
	// deletedFlag marks an entry that holds no value.
	deletedFlag = 1
)

// An entryHeader has the sizes of an entry's parts, in bytes.
type entryHeader struct{ header, key, value int64 }

func (h entryHeader) size() int64 { return h.header + h.key + h.value + crc32.Size }

// parseEntryHeader parses the beginning of an entry. The store gives no entry an expiry.
func parseEntryHeader(b []byte) (h entryHeader, ok bool) {
	rest := b[min(2, len(b)):]

	var fields [3]uint64

	for i := range fields {
		field, n := binary.Uvarint(rest)
		if n <= 0 || field > 1<<32 {
			return h, false
		}

		fields[i] = field
		rest = rest[n:]
	}

	h = entryHeader{header: int64(len(b) - len(rest)), key: int64(fields[0]), value: int64(fields[1])}
	return h, versionSize < h.key && h.key <= maxEntryKey && fields[2] == 0
}

// A logReader reads the entries of a log.
type logReader struct {
	*checkedFile
	buf []byte
}

// errLogEnd means that a log has no entry at an offset, but the end of the file or the zeros that Badger writes there.
var errLogEnd = errors.New("the log ends")

// entry checks the entry at an offset, and leaves its bytes in buf.
func (r *logReader) entry(at int64) (h entryHeader, suspects []int64, err error) {
	if r.buf, err = r.read(r.buf, at, min(maxEntryHeader, r.size-at)); err != nil {
		return h, nil, err
	}
	if isZero(r.buf) {
		return h, nil, errLogEnd
	}

	h, ok := parseEntryHeader(r.buf)
	if !ok {
		return h, nil, fmt.Errorf("%w: byte %d begins no entry", ErrCorrupted, at)
	}
	if r.buf, err = r.read(r.buf, at, h.size()); err != nil {
		return h, nil, err
	}

	end := h.size() - crc32.Size
	if suspects, err = compareChecksum(r.buf[:end], at, binary.BigEndian.Uint32(r.buf[end:])); err != nil {
		suspects = append(suspects, bitsOf(at+end, at+h.size())...)
	}
	return h, suspects, err
}

func isZero(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

// checkWriteAheadLog corrects the flipped bits of a write-ahead log, and returns the version of its first entry, 0 if
// it has none. An entry that cannot be corrected ends the log, as one does that a crash has interrupted.
func checkWriteAheadLog(f *checkedFile) (first uint64, err error) {
	if err := f.verify(expectBytes(f, noKeyID)); err != nil {
		return 0, err
	}

	r := &logReader{checkedFile: f}

	for at := int64(logHeader); ; {
		var h entryHeader

		end := f.verify(func() (suspects []int64, err error) {
			if h, suspects, err = r.entry(at); errors.Is(err, ErrCorrupted) {
				suspects = append(suspects, bitsOf(at, at+maxEntryHeader)...)
			}
			return suspects, err
		})
		if end != nil {
			return first, nil //nolint:nilerr // the log ends here
		}
		if at == logHeader {
			first = y.ParseTs(r.buf[h.header:][:h.key])
		}

		at += h.size()
	}
}

// A hole is a damaged part of a value log that intact entries follow.
type hole struct{ from, to int64 }

// findHoles returns the holes of a value log.
func findHoles(f *checkedFile) (holes []hole, err error) {
	r := &logReader{checkedFile: f}

	for at := int64(logHeader); at < f.size; {
		if h, _, err := r.entry(at); err == nil {
			at += h.size()
			continue
		}

		next, err := r.nextValue(at + valueThreshold) // no entry of a value log is shorter
		if err != nil || next == f.size {
			return holes, err
		}

		holes = append(holes, hole{at, next})
		at = next
	}
	return holes, nil
}

// nextValue returns the offset of the first intact entry of a value log from an offset on, or the log's size.
func (r *logReader) nextValue(from int64) (at int64, err error) {
	var window []byte

	for ; from < r.size; from += searchWindow {
		if window, err = r.read(window, from, min(searchWindow+maxEntryHeader, r.size-from)); err != nil {
			return 0, err
		}
		if isZero(window) { // as most of a log that was open in a crash
			continue
		}

		for i := range min(searchWindow, len(window)) {
			if window[i] != 0 { // values have no flags
				continue
			}
			if h, ok := parseEntryHeader(window[i:]); !ok || h.value < valueThreshold {
				continue
			}
			if _, _, err := r.entry(from + int64(i)); err == nil {
				return from + int64(i), nil
			}
		}
	}
	return r.size, nil
}

// bridge overwrites the holes of a value log with entries that hold no value, so that Badger reads on to the intact
// ones. Each hole gets two: a single one would pass for the lost value, whose pointer may cover exactly the hole.
func bridge(file *os.File, holes []hole) error {
	for _, h := range holes {
		first := encodeFiller(versionSize+1, 0)
		if _, err := file.WriteAt(append(first, fillerOfSize(h.to-h.from-int64(len(first)))...), h.from); err != nil {
			return err
		}
	}
	return nil
}

// fillerOfSize returns an entry without a value that has a size of at least a hundred bytes.
func fillerOfSize(size int64) []byte {
	// With one length of the key, the growth of the value's varint would skip some sizes.
	for key := int64(versionSize + 1); ; key++ {
		for varint := int64(1); varint <= binary.MaxVarintLen32; varint++ {
			value := size - 4 - varint - key - crc32.Size
			if int64(len(binary.AppendUvarint(nil, uint64(value)))) == varint {
				return encodeFiller(key, value)
			}
		}
	}
}

func encodeFiller(key, padding int64) []byte {
	header := binary.AppendUvarint([]byte{deletedFlag, 0, byte(key)}, uint64(padding))
	entry := slices.Concat(header, make([]byte, 1+key+padding))
	return binary.BigEndian.AppendUint32(entry, checksum(entry))
}
