//go:build unix

package filelock

import (
	"errors"
	"os"
	"syscall"
)

// TryLock locks f exclusively, or returns ErrHeld at once. The lock ends with Release or with the process.
func TryLock(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrHeld
	}
	return err
}

func unlock(f *os.File) {
	_ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN) // if it fails, the lock ends when the file closes
}
