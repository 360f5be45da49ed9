package storage

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// Badger protects each part of its files with a CRC-32C. That is enough to find one flipped bit, and no two flipped
// bits look like one (docs/decisions/0036-synced-writes.md has the odds of a wrong correction).

// maxCorrections bounds the bits that are corrected in one file. A disk that flips more is not trusted.
const maxCorrections = 8

// checksum returns the CRC-32C of data.
func checksum(data []byte) uint32 { return crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)) }

// A checkedFile is a file of the database, as it would be with the corrections that were found so far.
type checkedFile struct {
	file *os.File
	size int64
	// flipped has the numbers of the wrong bits. The lowest bit of the first byte is number 0.
	flipped []int64
}

// checkFile opens a file for reading, calls check, and returns the bits that check has found flipped.
func checkFile(path string, check func(*checkedFile) error) (flipped []int64, err error) {
	file, err := platform.OpenShared(path, os.O_RDONLY) // Badger may delete a table meanwhile.
	if err != nil {
		return nil, err
	}
	defer file.Close()

	info, err := file.Stat()
	if err != nil {
		return nil, err
	}

	f := &checkedFile{file: file, size: info.Size()}
	err = check(f)
	return f.flipped, err
}

// read returns n bytes from an offset on, in the memory of buf if that is large enough. The error wraps ErrCorrupted
// if they are not within the file.
func (f *checkedFile) read(buf []byte, at, n int64) ([]byte, error) {
	if at < 0 || n < 0 || at+n > f.size {
		return nil, fmt.Errorf("%w: the file is cut short", ErrCorrupted)
	}

	buf = slices.Grow(buf[:0], int(n))[:n]
	if _, err := f.file.ReadAt(buf, at); err != nil {
		return nil, fmt.Errorf("%w: reading byte %d: %w", ErrCorrupted, at, err)
	}

	for _, bit := range f.flipped {
		if i := bit/8 - at; 0 <= i && i < n {
			buf[i] ^= 1 << (bit % 8)
		}
	}
	return buf, nil
}

// A partCheck checks one part of a file. If that fails, it returns the bits of which one may be the cause.
type partCheck func() (suspects []int64, err error)

// verify checks a part of the file, and corrects it if one flipped bit explains its damage.
func (f *checkedFile) verify(check partCheck) error {
	suspects, damage := check()
	if damage == nil || len(f.flipped) == maxCorrections {
		return damage
	}

	for _, bit := range suspects {
		f.flipped = append(f.flipped, bit)

		if _, err := check(); err == nil {
			return nil
		}

		f.flipped = f.flipped[:len(f.flipped)-1]
	}
	return damage
}

// bitsOf returns the numbers of all bits of the bytes from one offset up to another.
func bitsOf(from, to int64) (bits []int64) {
	for bit := max(from, 0) * 8; bit < to*8; bit++ {
		bits = append(bits, bit)
	}
	return bits
}

// compareChecksum checks data that begins at an offset of its file. The suspect is the bit whose flip would give it
// the wanted checksum, if there is one.
func compareChecksum(data []byte, at int64, want uint32) (suspects []int64, err error) {
	difference := checksum(data) ^ want
	if difference == 0 {
		return nil, nil
	}

	err = fmt.Errorf("%w: the %d bytes from byte %d on fail their checksum", ErrCorrupted, len(data), at)

	// A CRC is linear: what a flip changes depends only on the number of bits that follow it.
	change := uint32(1)
	for bit := int64(len(data))*8 - 1; bit >= 0; bit-- {
		change = change>>1 ^ crc32.Castagnoli*(change&1)
		if change == difference {
			return []int64{at*8 + bit}, err
		}
	}
	return nil, err
}

// editFile opens a file for writing, calls edit, and flushes the file.
func editFile(path string, edit func(*os.File) error) error {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(edit(file), file.Sync(), file.Close())
}

// flipBits inverts bits of a file.
func flipBits(file *os.File, bits []int64) error {
	for _, bit := range bits {
		var b [1]byte
		if _, err := file.ReadAt(b[:], bit/8); err != nil {
			return err
		}

		b[0] ^= 1 << (bit % 8)

		if _, err := file.WriteAt(b[:], bit/8); err != nil {
			return err
		}
	}
	return nil
}
