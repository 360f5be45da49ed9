package storage

import (
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
)

// Badger counts the dead bytes of each value log in a file without a checksum (discard.go in Badger): pairs of a log's
// number and its count, up to a pair with the number 0. A number that it has not written makes its collection loop
// forever, and a log without a count is never collected.

const (
	discardName = "DISCARD"
	// discardSize is the size of the file in bytes, unless there have been more than 65,535 logs.
	discardSize = 1 << 20
	discardPair = 16
)

// readDiscards returns the dead bytes of the value logs in a database, by their numbers. It reports whether the file
// can be right. A number above the newest log cannot.
func readDiscards(dir string, newest uint64) (dead map[uint64]uint64, ok bool) {
	data, err := os.ReadFile(filepath.Join(dir, discardName))
	if err != nil || len(data) == 0 || len(data)%discardSize != 0 {
		return nil, false
	}

	dead = map[uint64]uint64{}

	for pair := range slices.Chunk(data, discardPair) {
		number := binary.BigEndian.Uint64(pair)
		count := binary.BigEndian.Uint64(pair[8:])

		if number == 0 {
			return dead, count == 0
		}
		if _, twice := dead[number]; twice || number > newest || count > math.MaxUint32 {
			break
		}

		dead[number] = count
	}
	return nil, false
}

// resetDiscards counts the given value logs as dead. Badger then collects each of them once, and keeps what is alive.
func resetDiscards(dir string, logs []uint64) error {
	var data []byte

	for _, number := range logs {
		data = binary.BigEndian.AppendUint64(data, number)
		data = binary.BigEndian.AppendUint64(data, 2*valueLogSize)
	}

	data = append(data, make([]byte, discardSize-len(data)%discardSize)...)
	return os.WriteFile(filepath.Join(dir, discardName), data, 0o600)
}

// valueLogName returns the name of the value log with a number.
func valueLogName(number uint64) string { return fmt.Sprintf("%06d.vlog", number) }

// bridgeNextLog prepares the value log that Badger would collect next, so that the values behind a hole survive.
func (s *Store) bridgeNextLog() error {
	dir := filepath.Join(s.dir, dbName)

	logs, err := numbered(dir, ".vlog")
	if err != nil || len(logs) == 0 {
		return err
	}

	var next uint64

	dead, _ := readDiscards(dir, math.MaxUint32)
	for _, number := range logs[:len(logs)-1] { // the newest is being written
		if dead[number] > dead[next] {
			next = number
		}
	}

	info, err := os.Stat(filepath.Join(dir, valueLogName(next)))
	if err != nil || float64(dead[next]) < gcDiscard*float64(info.Size()) {
		return nil //nolint:nilerr // no log is due
	}

	e := examination{dir: dir}
	if err := e.valueLogHoles(next); err != nil {
		return err
	}
	return e.repair(s.noteDamage)
}
