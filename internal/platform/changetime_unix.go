//go:build unix

package platform

import "golang.org/x/sys/unix"

// ChangeTime returns when a file or its metadata last changed, in Unix nanoseconds, or 0. No program can set that time.
func ChangeTime(path string) int64 {
	var info unix.Stat_t
	if unix.Stat(path, &info) != nil {
		return 0
	}

	return info.Ctim.Nano()
}
