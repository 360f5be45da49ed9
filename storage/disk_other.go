//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd || windows)

package storage

import (
	"math"
	"os"
)

// FreeBytes does not know the free space on this system, and returns the largest number.
func FreeBytes(string) (uint64, error) { return math.MaxUint64, nil }

func allocated(info os.FileInfo) uint64 { return uint64(info.Size()) }

func volumeBytes(string) uint64 { return math.MaxUint64 }

func freeFiles(string) uint64 { return math.MaxUint64 }

func isOnOtherVolume(_, _ string) bool { return false }
