//go:build !windows

package platform

import (
	"errors"
	"os"
)

// OpenShared opens an existing file with os.O_RDONLY or os.O_RDWR. Others can delete it while it is open.
func OpenShared(path string, flag int) (*os.File, error) { return os.OpenFile(path, flag, 0) }

// Rename is os.Rename.
func Rename(from, to string) error { return os.Rename(from, to) }

// SyncDir makes the names in a directory durable.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}

	return errors.Join(d.Sync(), d.Close())
}

// Restrict does nothing, because the mode of a file or directory keeps other users out.
func Restrict(string) error { return nil }
