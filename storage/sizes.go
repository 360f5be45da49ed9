package storage

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// memTableSize and the two constants below make one database cost about 30 MB of heap instead of Badger's default of 190: a node shares a
	// small machine, and fifty of them share a test process.
	memTableSize  = 8 << 20
	baseTableSize = 4 << 20
	valueLogSize  = 64 << 20 // garbage is collected per file, so one file can be wasted

	// evenTableSize is the size of all tables in a database with a bound. A compaction builds up to thirteen tables at once, each in a buffer of twice
	// its size. Badger doubles the tables with each level by default, so memory would grow with the database.
	evenTableSize = 3 << 20
	// evenMemTableSize fits into such a buffer. A larger memtable would triple each of the eight buffers that Badger keeps.
	evenMemTableSize = 4 << 20
	// maxEvenTables bounds the number of tables: each takes a file descriptor, and one of the 65,530 mappings that Linux allows a process.
	maxEvenTables = 16 << 10

	// levelZeroTables is the number of tables in level 0 that causes a compaction, which rewrites the whole next level.
	// Fewer take more processor time, and more need more free space at once.
	levelZeroTables      = 5
	smallLevelZeroTables = 2
	// levelZeroSlack is the number of further tables at which writes wait.
	levelZeroSlack = 6

	// smallVolume is the size of a volume below which the files are smaller, and less space stays free.
	smallVolume       = 1 << 30
	smallValueLogSize = 8 << 20
	smallMinFree      = 48 << 20
)

// fileSizes are the sizes of Badger's files, in bytes.
type fileSizes struct {
	memTable, table, valueLog int64
	tableFactor               int // by which tables grow from one level to the next
	levelZero                 int // levelZero is the number of tables in level 0 that causes a compaction.
}

// chooseSizes returns the sizes for the database at path. They can differ from those of the last start.
func chooseSizes(path string, o Options) fileSizes {
	s := fileSizes{memTable: memTableSize, table: baseTableSize, valueLog: valueLogSize, tableFactor: 2}
	if o.MayGrow {
		o.MaxBytes = max(o.MaxBytes, o.volume/5*4)
	}

	switch {
	case o.volume < smallVolume:
		s = fileSizes{memTable: evenMemTableSize / 2, table: evenTableSize / 2, valueLog: smallValueLogSize, tableFactor: 1}
	case o.MaxBytes > 0 && o.MaxBytes/evenTableSize <= min(o.MaxFiles, maxEvenTables):
		s = fileSizes{memTable: evenMemTableSize, table: evenTableSize, valueLog: valueLogSize, tableFactor: 1}
	}

	s.levelZero = levelZeroTables
	if o.volume < smallVolume {
		s.levelZero = smallLevelZeroTables
	}

	if !logsFit(path, s.memTable) {
		s.memTable = memTableSize
	}
	return s
}

// logsFit reports whether the logs that a crash has left were written for a memtable of this size; Badger makes them twice as long. It ends the
// process if it replays a log into a memtable that is too small.
func logsFit(path string, memTable int64) bool {
	files, _ := os.ReadDir(path) // a new database has no directory, and Badger reports other errors
	return !slices.ContainsFunc(files, func(f fs.DirEntry) bool {
		if filepath.Ext(f.Name()) != ".mem" || strings.HasSuffix(f.Name(), waitingSuffix) {
			return false
		}
		info, err := f.Info()
		return err != nil || info.Size() != 2*memTable
	})
}

// MaxValue returns the size of the largest value that the store takes, in bytes. It is less on a small volume.
func (s *Store) MaxValue() int {
	if s.medium != nil {
		return valueLogSize
	}
	return int(s.db.Opts().ValueLogFileSize)
}

// MinFreeOn returns the bytes that a store in dir leaves free by default.
func MinFreeOn(dir string) uint64 { return minFree(volumeBytes(VolumeDir(dir))) }

func minFree(volume uint64) uint64 {
	if volume < smallVolume {
		return smallMinFree
	}
	return DefaultMinFree
}
