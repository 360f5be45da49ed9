// Package filelock locks files against other processes.
//
// gofrs/flock does not serve here: on Windows it locks the first byte, which then cannot be read,
// and would not exclude a released version, which locks the last.
package filelock

import (
	"os"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrHeld means that another process, or another open file of this one, holds the lock.
var ErrHeld = usererr.InUse.Errorf("the file is locked by another process")

// Release unlocks and closes a file that TryLock has locked. Closing alone is not enough on Unix: a
// child process shares the lock between its fork and its exec.
func Release(f *os.File) error {
	unlock(f)
	return f.Close()
}
