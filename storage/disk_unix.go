//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package storage

import (
	"fmt"
	"math"
	"os"
	"syscall"
)

// FreeBytes returns the bytes that an ordinary user can still write to the file system of dir.
func FreeBytes(dir string) (uint64, error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0, fmt.Errorf("ask %s for free space: %w", dir, err)
	}
	return uint64(st.Bavail) * uint64(st.Bsize), nil //nolint:unconvert // Bavail is signed on other systems
}

// allocated returns the bytes that a file occupies on disk: Badger's logs are sparse, so their length is misleading.
func allocated(info os.FileInfo) uint64 {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return uint64(st.Blocks) * 512
	}
	return uint64(info.Size())
}

// volumeBytes returns the size of the file system of dir, or the largest number if it is not known.
func volumeBytes(dir string) uint64 {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil || st.Blocks == 0 {
		return math.MaxUint64
	}
	return st.Blocks * uint64(st.Bsize)
}

// freeFiles returns the free inodes of the file system of dir, or the largest number if it does not count them.
func freeFiles(dir string) uint64 {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil || st.Files == 0 {
		return math.MaxUint64
	}
	return uint64(max(st.Ffree, 0)) //nolint:unconvert // Ffree is signed on other systems
}

// isOnOtherVolume reports whether two paths exist, and are on different file systems.
func isOnOtherVolume(a, b string) bool {
	var first, second syscall.Stat_t
	return syscall.Stat(a, &first) == nil && syscall.Stat(b, &second) == nil && first.Dev != second.Dev
}
