package storage

import (
	"fmt"
	"math"
	"os"
	"strings"

	"golang.org/x/sys/windows"
)

// FreeBytes returns the bytes that this user can still write to the volume of dir.
func FreeBytes(dir string) (uint64, error) {
	free, _, err := measureVolume(dir)
	if err != nil {
		return 0, fmt.Errorf("ask %s for free space: %w", dir, err)
	}

	return free, nil
}

// allocated returns the bytes that a file occupies on disk. Badger's logs are not sparse on Windows.
func allocated(info os.FileInfo) uint64 { return uint64(info.Size()) }

// volumeBytes returns the size of the volume of dir, or the largest number if it is not known.
func volumeBytes(dir string) uint64 {
	_, total, err := measureVolume(dir)
	if err != nil || total == 0 {
		return math.MaxUint64
	}

	return total
}

func measureVolume(dir string) (free, total uint64, err error) {
	name, err := windows.UTF16PtrFromString(strings.TrimSuffix(dir, `\`) + `\`) // A share needs the backslash.
	if err == nil {
		err = windows.GetDiskFreeSpaceEx(name, &free, &total, nil)
	}

	return free, total, err
}

func freeFiles(string) uint64 { return math.MaxUint64 }

func isOnOtherVolume(_, _ string) bool { return false }
