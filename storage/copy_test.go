package storage

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// copyStore copies the files of an open store, as a crash would leave them. Windows cannot read Badger's lock file.
func copyStore(to string, from fs.FS) error {
	return fs.WalkDir(from, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() == lockName {
			return err
		}

		if entry.IsDir() {
			return os.MkdirAll(filepath.Join(to, path), 0o700)
		}

		data, err := fs.ReadFile(from, path)

		return errors.Join(err, writeSparse(filepath.Join(to, path), data))
	})
}

// writeSparse writes a file, and leaves a hole for the zeros at its end. Most of a log is zeros.
func writeSparse(path string, data []byte) error {
	size := int64(len(data))

	for zeros := make([]byte, 4096); bytes.HasSuffix(data, zeros); {
		data = data[:len(data)-len(zeros)]
	}

	return errors.Join(os.WriteFile(path, data, 0o600), os.Truncate(path, size))
}
