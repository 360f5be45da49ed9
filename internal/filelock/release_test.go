//go:build unix

package filelock

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestAForkedChildDoesNotKeepAReleasedLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	lock := func() *os.File {
		f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
		if err == nil {
			err = TryLock(f)
		}
		if err != nil {
			t.Fatalf("got %v, want the lock", err)
		}
		return f
	}

	first := lock()
	inherited, err := syscall.Dup(int(first.Fd())) // what a child has until its exec
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(inherited)

	if err := Release(first); err != nil {
		t.Fatal(err)
	}
	lock().Close()
}
