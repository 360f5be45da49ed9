// Package filelock locks files against other processes.
package filelock

import "github.com/phantom-paradox/paradox/internal/usererr"

// ErrHeld means that another process, or another open file of this one, holds the lock.
var ErrHeld = usererr.InUse.Errorf("the file is locked by another process")
