package akashkeys

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"filippo.io/age/armor"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/node/keys"
)

const (
	prefix    = "backup-"
	movedFile = "akash.moved"
	lockFile  = "akash.keys.lock"

	keysSuffix, passSuffix, peerSuffix = ".txt", ".pass", ".peer"

	// maxFile bounds each of the files. The largest has some 1,400 bytes.
	maxFile = 64 << 10
)

// A Copy names the files of a copy of a node's keys.
type Copy struct {
	File           string `json:"file"`
	PassphraseFile string `json:"passphrase_file"`
	// Moved is set if the node has moved, so that the copy is not restored as it is.
	Moved bool `json:"moved,omitempty"`
}

func (c *Copy) String() string {
	if c.Moved {
		return c.File + ", marked as moved"
	}

	return c.File + ", with the passphrase in " + c.PassphraseFile
}

// files are those of one deployment in a home.
type files struct{ home, dseq string }

func filesOf(home, dseq string) files { return files{home: home, dseq: dseq} }

func (f files) path(suffix string) string { return filepath.Join(f.home, prefix+f.dseq+suffix) }

// read returns a file's text without the space around it, or "" if it cannot be read.
func read(path string) string {
	text, _ := bounded.ReadFile(path, maxFile) // A file that cannot be read is no copy.

	return string(bytes.TrimSpace(text))
}

// write replaces a file with one that only its owner can read.
func write(path, text string) error {
	if err := atomicfile.Write(path, []byte(text+"\n"), 0o600); err != nil {
		return err
	}

	return platform.Restrict(path)
}

// locked calls change while no other process changes the files of the home.
func (f files) locked(change func() error) error {
	lock, err := os.OpenFile(filepath.Join(f.home, lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}

	if err := filelock.TryLock(lock); err != nil {
		return errors.Join(fmt.Errorf("%s: %w; try again", lock.Name(), err), lock.Close())
	}

	return errors.Join(change(), filelock.Release(lock))
}

// copyOf returns the copy if it is complete and has the keys of a peer, and otherwise nil. "" stands for any peer.
func (f files) copyOf(peer string) *Copy {
	sealed := read(f.path(keysSuffix))
	copied := read(f.path(peerSuffix))

	if !strings.HasSuffix(sealed, armor.Footer) || copied == "" || read(f.path(passSuffix)) == "" {
		return nil
	}

	if peer != "" && peer != copied {
		return nil
	}

	return &Copy{
		File: f.path(keysSuffix), PassphraseFile: f.path(passSuffix), Moved: keys.CheckUnmoved([]byte(sealed)) != nil,
	}
}

// passphrase returns the passphrase of the deployment's copies, and makes one if there is none.
func (f files) passphrase() (string, error) {
	path := f.path(passSuffix)

	err := f.locked(func() error {
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}

		// A copy that has lost its passphrase must not count as complete with the new one.
		if err := atomicfile.Clear(f.path(peerSuffix)); err != nil {
			return err
		}

		return write(path, rand.Text())
	})
	if err != nil {
		return "", err
	}

	return keys.PassphraseFile(path)
}

// store writes a copy. An earlier one stays under another name, since it may be the only one of other keys.
func (f files) store(sealed []byte, peer string) error {
	return f.locked(func() error {
		if err := atomicfile.Clear(f.path(peerSuffix)); err != nil {
			return err
		}

		aside := fmt.Sprintf("-%.4x%s", sha256.Sum256(sealed), keysSuffix)
		if err := copyFile(f.path(keysSuffix), f.path(aside)); err != nil {
			return err
		}

		if err := write(f.path(keysSuffix), string(bytes.TrimSpace(sealed))); err != nil {
			return err
		}

		return write(f.path(peerSuffix), peer)
	})
}

// hasMoved reports whether the home has recorded that the deployment's node has moved.
func (f files) hasMoved() bool { return read(filepath.Join(f.home, movedFile)) == f.dseq }

// forgetEarlierMove removes the record of a move of the home's previous deployment. Its copy stays marked.
func (f files) forgetEarlierMove() error {
	record := filepath.Join(f.home, movedFile)
	if dseq := read(record); dseq == "" || dseq == f.dseq {
		return nil
	}

	return atomicfile.Clear(record)
}

// setMoved records whether the deployment's node has moved. A move marks every copy of its keys in the home. The
// opposite takes back the mark of a move that failed before it retired the node.
func (f files) setMoved(moved bool) error {
	record := filepath.Join(f.home, movedFile)
	if !moved && !f.hasMoved() {
		return nil
	}

	return f.locked(func() error {
		if !moved {
			if err := f.mark(false); err != nil {
				return err
			}

			return atomicfile.Clear(record)
		}

		entries, err := os.ReadDir(f.home)
		peer := read(f.path(peerSuffix))

		for _, entry := range entries {
			other := filesOf(f.home, strings.TrimSuffix(strings.TrimPrefix(entry.Name(), prefix), keysSuffix))
			if other == f || (peer != "" && other.copyOf(peer) != nil) {
				err = errors.Join(err, other.mark(true))
			}
		}

		return errors.Join(err, write(record, f.dseq))
	})
}

// mark adds or removes the mark of the deployment's copy, if it has one.
func (f files) mark(moved bool) error {
	sealed, marked := strings.CutPrefix(read(f.path(keysSuffix)), keys.MovedMark+"\n")

	switch {
	case sealed == "", marked == moved:
		return nil
	case moved:
		sealed = keys.MovedMark + "\n" + sealed
	}

	return write(f.path(keysSuffix), sealed)
}

// copyFile copies a file that may not exist. A rename would take a link away from its place.
func copyFile(from, to string) error {
	text, err := bounded.ReadFile(from, maxFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}

	return write(to, string(bytes.TrimSpace(text)))
}
