package mapped

import (
	"os"

	"golang.org/x/sys/unix"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// Native returns the calls of macOS, where msync leaves the bytes in the drive's cache, which writes them in any
// order. By fcntl(2), F_BARRIERFSYNC fixes that order, and F_FULLFSYNC, which os.File.Sync uses, empties the cache.
func Native() *System { return &System{Open: open, Drain: atomicfile.SyncDir} }

type file struct{ *os.File }

func open(path string) (File, error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}

	return file{File: f}, nil
}

// Flush relies on the owner of the mapping to have called msync.
func (f file) Flush() error {
	_, err := unix.FcntlInt(f.Fd(), unix.F_BARRIERFSYNC, 0)
	if err == nil || err == unix.EIO || err == unix.ENOSPC { //nolint:errorlint // a system call wraps nothing
		return os.NewSyscallError("F_BARRIERFSYNC", err)
	}

	return f.Sync() // Not every drive and file system has barriers.
}
