package dirindex

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// sealFile is the name of the seal. The number must change with the format and with the tags.
const sealFile = "seal-2"

// A stamp has the times of a directory, in Unix nanoseconds.
type stamp struct {
	// Modified is a random time in the past, so that even a change within the same tick of the clock replaces it.
	Modified int64
	// Changed is the time at which that was set. A backup that is restored over the directory cannot set it.
	Changed int64
}

// A seal states that the index covers its directory while that has a stamp.
type seal struct {
	Stamp stamp
	Sums  [bucketCount]sum
	// Added and Removed count files since the index was built, which drops the names of the removed ones.
	Added, Removed uint64

	active map[string]bool
	// isAhead reports whether the index has taken in changes since it was stored.
	isAhead bool
	// unwritten has the lines of each bucket that neither its file nor Sums has yet.
	unwritten [bucketCount][]byte
}

// A storedSeal is a seal as its file has it: one line with a checksum and this JSON.
type storedSeal struct {
	Stamp          stamp
	Sums           [2 * bucketCount]uint32
	Added, Removed uint64
	Active         []string
}

// readStamp returns the times of a directory, or zero.
func readStamp(dir string) stamp {
	info, err := os.Stat(dir)
	if err != nil {
		return stamp{}
	}

	return stamp{Modified: info.ModTime().UnixNano(), Changed: platform.ChangeTime(dir)}
}

// writeStamp fails on a file system that does not store microseconds, or that has no time of change.
func writeStamp(dir string) (stamp, error) {
	past := time.Now().Add(-time.Minute - rand.N(time.Hour)).Truncate(time.Microsecond)
	if err := os.Chtimes(dir, time.Time{}, past); err != nil {
		return stamp{}, err
	}

	written := readStamp(dir)
	if written.Modified != past.UnixNano() || written.Changed == 0 {
		return stamp{}, errors.ErrUnsupported
	}

	return written, nil
}

// firstStamp also checks that a new file replaces a stamp, which it does not in an object store.
func (x *Index) firstStamp() (stamp, error) {
	_ = os.Mkdir(x.path(""), 0o700) // It usually exists.

	trial, err := writeStamp(x.dir)
	if err != nil {
		return stamp{}, err
	}

	probe := filepath.Join(x.dir, "probe")
	if err := errors.Join(writeAt(probe, nil, 0), os.Remove(probe)); err != nil {
		return stamp{}, err
	}

	if readStamp(x.dir).Modified == trial.Modified {
		return stamp{}, errors.ErrUnsupported
	}

	return writeStamp(x.dir)
}

// reseal seals the index after changes that it has taken in.
func (x *Index) reseal() error {
	for number := range bucketCount {
		if err := x.writeLines(number); err != nil {
			return err
		}
	}

	written, err := writeStamp(x.dir)
	if err != nil {
		return err
	}

	x.seal.Stamp = written
	x.seal.isAhead = false

	return x.writeSeal()
}

func (x *Index) writeSeal() error {
	s := x.seal
	stored := storedSeal{Stamp: s.Stamp, Added: s.Added, Removed: s.Removed, Active: slices.Collect(maps.Keys(s.active))}

	for number, sum := range s.Sums {
		stored.Sums[2*number] = sum.Length
		stored.Sums[2*number+1] = sum.CRC
	}

	text, err := json.Marshal(stored)
	if err != nil {
		return err
	}

	return writeAt(x.path(sealFile), fmt.Appendf(nil, "%s %s\n", checksumOf(text), text), 0)
}

func checksumOf(text []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text)) }

// readSeal returns the stored seal if it is intact and has a stamp, and otherwise nil.
func (x *Index) readSeal(want stamp) *seal {
	text, _ := os.ReadFile(x.path(sealFile)) // Without one, the index is built.
	return parseSeal(text, want)
}

func parseSeal(text []byte, want stamp) *seal {
	line, _, _ := bytes.Cut(text, []byte("\n")) // The rest is left over from a longer seal.
	checksum, text, _ := bytes.Cut(line, []byte(" "))

	var stored storedSeal
	if string(checksum) != checksumOf(text) || json.Unmarshal(text, &stored) != nil || stored.Stamp != want {
		return nil
	}

	s := &seal{Stamp: want, Added: stored.Added, Removed: stored.Removed, active: map[string]bool{}}
	for number := range s.Sums {
		s.Sums[number] = sum{Length: stored.Sums[2*number], CRC: stored.Sums[2*number+1]}
	}

	for _, name := range stored.Active {
		s.active[name] = true
	}

	return s
}
