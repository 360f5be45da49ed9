//go:build !unix && !windows

package filelock

import "os"

// TryLock does nothing on systems without file locks.
func TryLock(*os.File) error { return nil }

func unlock(*os.File) {}
