package storage

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// minFreeFiles is the number of inodes that the store leaves. The writes that are under way need about eight: for
// their logs, the marks of those, and their tables.
const minFreeFiles = 32

// VolumeDir returns the directory whose volume holds the database of a store, or will hold it. It is the database's own
// directory if that exists, since it can be a link or a mount point.
func VolumeDir(dir string) string {
	for dir = filepath.Join(dir, dbName); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); err == nil {
			break
		}
	}

	return dir
}

// freeSpace tracks whether the disk can take more.
type freeSpace struct {
	dir   string
	min   uint64
	free  func(string) (uint64, error)
	files func(string) uint64 // files counts the free inodes. It is nil on a Medium.
	db    *database           // db is nil until it is open.

	mu   sync.Mutex
	last measurement
}

// A measurement is the state of a volume at one moment.
type measurement struct {
	bytes, files uint64 // bytes and files are those that are free.
	obstacle     error  // obstacle is what else keeps the database from writing.
}

func newFreeSpace(dir string, o Options) *freeSpace {
	return &freeSpace{dir: VolumeDir(dir), min: o.MinFree, free: o.free, files: o.files}
}

// measure returns an error if writes must be refused.
func (r *freeSpace) measure() error {
	bytes, err := r.free(r.dir)
	if err != nil {
		return err
	}

	m := measurement{bytes: bytes, files: math.MaxUint64, obstacle: r.db.obstacle()}
	if r.files != nil {
		m.files = r.files(r.dir)
	}

	r.mu.Lock()
	r.last = m
	r.mu.Unlock()

	switch {
	case errors.Is(m.obstacle, ErrFailed):
		return m.obstacle
	case m.bytes < r.min:
		return fmt.Errorf("%w: %d MB are free on the volume of %s and %d MB must stay free; "+
			"nothing that was acknowledged is lost; free some space", ErrDiskFull, m.bytes>>20, r.dir, r.min>>20)
	case m.files < minFreeFiles:
		return fmt.Errorf("%w: %d inodes are free on the volume of %s and %d must stay free; "+
			"nothing that was acknowledged is lost; delete other files there", ErrDiskFull, m.files, r.dir, minFreeFiles)
	}

	return m.obstacle
}

func (r *freeSpace) latest() measurement {
	r.mu.Lock()
	defer r.mu.Unlock()

	return r.last
}

// freeable reports whether err is that of a disk which is full for most writes, and still takes those that free space.
func (r *freeSpace) freeable(err error) bool {
	if !errors.Is(err, ErrDiskFull) {
		return false
	}

	m := r.latest()

	return m.bytes >= r.min/2 && m.files >= minFreeFiles/2 && m.obstacle == nil
}

// available returns the free bytes, also if other causes keep them from being used. Pruning and thinning go by them,
// and must not delete history because inodes are short.
func (r *freeSpace) available() uint64 { return r.latest().bytes }

// spare returns the bytes that can be written before writes are refused.
func (r *freeSpace) spare() uint64 {
	m := r.latest()
	if m.files < minFreeFiles || m.obstacle != nil {
		return 0
	}

	return max(m.bytes, r.min) - r.min
}

// isShortage reports whether an error comes from a lack of bytes, inodes, quota or descriptors, which can end by
// itself. It compares texts, because Badger does not wrap errors.
func isShortage(err error) bool {
	causes := []error{platform.ErrDiskFull, syscall.EDQUOT, syscall.EMFILE, syscall.ENFILE}
	isNamed := func(cause error) bool { return strings.Contains(err.Error(), cause.Error()) }

	return err != nil && slices.ContainsFunc(causes, isNamed)
}
