package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"syscall"

	"github.com/dgraph-io/badger/v4"

	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// Errors of a store that callers branch on.
var (
	ErrLocked     = usererr.InUse.Errorf("the directory is in use by another process")
	ErrPermission = errors.New("the directory cannot be used by this user")
	ErrDiskFull   = errors.New("the disk is full")
	ErrCorrupted  = errors.New("the database is damaged")
	ErrNewer      = errors.New("the data was written by a newer version")
	ErrClosed     = errors.New("the store is closed")
	ErrFailed     = errors.New("an earlier write did not reach the disk; restart the node")
)

// IsFull reports whether a write was refused for lack of space. It has then changed nothing, and can be repeated.
func IsFull(err error) bool { return errors.Is(err, ErrDiskFull) && !errors.Is(err, ErrFailed) }

// explainOpenError turns an error from opening path into one of the errors above, with its remedy.
func explainOpenError(path string, err error) error {
	if err == nil {
		return nil
	}

	text := err.Error()
	switch {
	case errors.Is(err, ErrLocked), errors.Is(err, ErrPermission), errors.Is(err, ErrDiskFull),
		errors.Is(err, symlink.ErrDangling):
		return err
	case strings.Contains(text, "Cannot acquire directory lock"), strings.Contains(text, "Cannot create lock file"):
		return fmt.Errorf("open %s: %w; stop that process, or give this node a directory of its own (%w)", path, ErrLocked, err)
	case errors.Is(err, platform.ErrReadOnlyVolume):
		return fmt.Errorf("open %s: %w: its volume is mounted read-only; nothing is lost; mount it read-write, and look in the system's log for a disk error if it was (%w)", path, ErrPermission, err)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("open %s: %w; give it to that user: %s (%w)",
			path, ErrPermission, platform.Here.Grant(path, true), err)
	case errors.Is(err, platform.ErrDiskFull), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("open %s: %w; nothing that was acknowledged is lost; free some space or move the directory to a larger volume (%w)", path, ErrDiskFull, err)
	case isDamaged(err):
		return fmt.Errorf("open %s: %w: what the network has settled is not lost, since the chain and other "+
			"nodes have it, and what only this node had may be, such as its votes and its pool; %s (%w)",
			path, ErrCorrupted, DamageRemedy, err)
	}

	return fmt.Errorf("open %s: %w", path, err)
}

// isDamaged reports whether err is one of Badger's errors about bytes on disk that it did not write; few of them are typed.
func isDamaged(err error) bool {
	if errors.Is(err, ErrCorrupted) || errors.Is(err, badger.ErrTruncateNeeded) {
		return true
	}
	text := strings.ToLower(err.Error())
	for _, sign := range []string{"checksum", "bad magic", "manifest", "corrupt", "file does not exist for table", "unable to parse log", "block offset", "unexpected eof"} {
		if strings.Contains(text, sign) {
			return true
		}
	}
	return false
}
