package records

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/symlink"
)

// MarkFile is the name of the vote mark. It lies beside the data directory, in the node's home.
const MarkFile = "votes.mark"

// markFormat has one length for all numbers, so that a mark is written in place: 20 digits hold every uint64.
const markFormat = "votes %020d\n"

// A voteMark counts the votes of a key outside of the data directory. An older copy of the directory that is put back brings an older
// vote log, and the mark does not go back with it: the log then holds fewer votes than the mark counts.
//
// A vote raises the mark after the log has it and before it is sent. The mark is written without fsync, which would double what a vote
// costs: it outlives the process at once, and a failure of the machine as soon as the system has written it, seconds later.
type voteMark struct {
	file MarkMedium
}

// A MarkMedium holds a vote mark. *os.File implements it.
type MarkMedium interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Sync() error
}

var errNoMark = errors.New("there is no readable vote mark beside the data directory")

func markPath(dir string) string { return filepath.Join(filepath.Dir(filepath.Clean(dir)), MarkFile) }

// openMark opens the mark of a data directory, and returns how many votes it counts. If there is none, or it cannot be read as one, it
// makes an empty one and returns errNoMark as well.
func openMark(dir string) (*voteMark, uint64, error) {
	if err := symlink.Check(markPath(dir)); err != nil { // Opening would create the target.
		return nil, 0, fmt.Errorf("opening the vote mark: %w", err)
	}

	f, err := os.OpenFile(markPath(dir), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, 0, fmt.Errorf("opening the vote mark: %w", err)
	}
	return readMark(f)
}

// readMark is openMark for an open file.
func readMark(f MarkMedium) (*voteMark, uint64, error) {
	text := make([]byte, len(fmt.Sprintf(markFormat, 0)))
	var n uint64
	if _, err := f.ReadAt(text, 0); err != nil {
		return &voteMark{f}, 0, errNoMark
	}
	if _, err := fmt.Sscanf(string(text), markFormat, &n); err != nil {
		return &voteMark{f}, 0, errNoMark
	}
	return &voteMark{f}, n, nil
}

// set writes the number of votes.
func (m *voteMark) set(n uint64) error {
	if _, err := m.file.WriteAt(fmt.Appendf(nil, markFormat, n), 0); err != nil {
		return fmt.Errorf("raising the vote mark: %w", err)
	}
	return nil
}

// initMark makes the mark of a new vote log durably. It keeps an existing mark, which counts earlier votes of the key.
func initMark(dir string) error {
	if _, err := os.Stat(markPath(dir)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return atomicfile.Write(markPath(dir), fmt.Appendf(nil, markFormat, 0), 0o600)
}
