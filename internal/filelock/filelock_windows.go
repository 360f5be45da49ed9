package filelock

import (
	"errors"
	"math"
	"os"

	"golang.org/x/sys/windows"
)

// TryLock locks f exclusively, or returns ErrHeld at once. The lock ends with Release or with the process.
//
// Windows keeps other processes from reading locked bytes, so the lock is on the last byte that a file could have.
func TryLock(f *os.File) error {
	last := &windows.Overlapped{Offset: math.MaxUint32 - 1, OffsetHigh: math.MaxInt32}
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, last)
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrHeld
	}
	return err
}

// unlock leaves the lock to Close, since child processes do not inherit the handle.
func unlock(*os.File) {}
