package dirindex

import (
	"errors"
	"hash/crc32"
	"os"
	"strconv"
	"strings"
)

const (
	// hashedBuckets gives each bucket about a thousand tags of 100,000 records.
	hashedBuckets = 256
	// openBucket has only the tag Open.
	openBucket  = hashedBuckets
	bucketCount = hashedBuckets + 1
	// groupDigits is the number of a tag's last characters that do not choose its bucket, so that a window of nonces
	// needs few buckets.
	groupDigits = 3
)

// A bucket has, by tag, the rest of each line with that tag: names, with spaces between them.
type bucket map[string][]string

func (b bucket) add(tag, names string) { b[tag] = append(b[tag], names) }

// A sum covers the beginning of a bucket's file. Buckets are therefore written without waiting for the disk.
type sum struct{ Length, CRC uint32 }

func (s sum) with(text []byte) sum {
	return sum{Length: s.Length + uint32(len(text)), CRC: crc32.Update(s.CRC, crc32.IEEETable, text)}
}

func bucketOf(tag string) int {
	if tag == Open {
		return openBucket
	}

	return int(crc32.ChecksumIEEE([]byte(tag[:max(0, len(tag)-groupDigits)])) % hashedBuckets)
}

// readBucket reads a bucket unless it is in memory, and reports whether it is intact.
func (x *Index) readBucket(number int) bool {
	if x.isInMemory || x.buckets[number] != nil {
		return true
	}

	if x.writeLines(number) != nil {
		return false
	}

	want := x.seal.Sums[number]
	text, _ := os.ReadFile(x.path(strconv.Itoa(number))) // An empty bucket has no file.
	text = text[:min(len(text), int(want.Length))]

	if (sum{}).with(text) != want {
		return false
	}

	x.buckets[number] = bucket{}

	for line := range strings.Lines(string(text)) {
		tag, names, _ := strings.Cut(line, " ")
		x.buckets[number].add(tag, names)
	}

	return true
}

// appendLine gives a file a tag.
func (x *Index) appendLine(tag, name string) {
	number := bucketOf(tag)
	if x.isInMemory && x.buckets[number] == nil {
		x.buckets[number] = bucket{}
	}

	if b := x.buckets[number]; b != nil {
		b.add(tag, name)
	}

	if !x.isInMemory {
		x.seal.unwritten[number] = append(x.seal.unwritten[number], tag+" "+name+"\n"...)
	}
}

// writeLines appends a bucket's new lines to its file.
func (x *Index) writeLines(number int) error {
	lines := x.seal.unwritten[number]
	if len(lines) == 0 {
		return nil
	}

	old := x.seal.Sums[number]
	x.seal.Sums[number] = old.with(lines)
	x.seal.unwritten[number] = nil

	return writeAt(x.path(strconv.Itoa(number)), lines, int64(old.Length))
}

// writeBuckets replaces the files of all buckets.
func (x *Index) writeBuckets() error {
	for number := range bucketCount {
		if err := x.writeBucket(number); err != nil {
			return err
		}
	}

	return nil
}

func (x *Index) writeBucket(number int) error {
	var text []byte
	for tag, names := range x.buckets[number] {
		text = append(text, tag+" "+strings.Join(names, " ")+"\n"...)
	}

	x.seal.Sums[number] = sum{}.with(text)
	x.seal.unwritten[number] = nil
	path := x.path(strconv.Itoa(number))
	_ = os.Remove(path) // It may not exist, and no sum covers what stays.

	if len(text) == 0 {
		return nil
	}

	return writeAt(path, text, 0)
}

// writeAt writes into a file without truncating it, which would make some file systems wait for the disk.
func writeAt(path string, text []byte, offset int64) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	_, err = file.WriteAt(text, offset)

	return errors.Join(err, file.Close())
}
