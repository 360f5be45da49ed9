package atomicfile

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/internal/platform"
)

const (
	// maxOpen bounds the files that WriteAll has open, well below the 256 that macOS allows a process by default.
	maxOpen = 128
	// flushers is the number of files that are flushed at once, so that they share the disk's flushes.
	flushers = 32
)

// A File is one of those that [WriteAll] writes.
type File struct {
	Name string
	Data []byte
	// Err is nil once WriteAll has made the file durable.
	Err error
}

// WriteAll is [Write] for many files of one directory, which it flushes once. It replaces a symbolic link.
func WriteAll(dir string, files []*File, mode fs.FileMode) {
	if len(files) == 0 {
		return
	}

	for some := range slices.Chunk(files, maxOpen) {
		replaceAll(dir, some, mode)
	}

	err := SyncDir(dir)
	for _, f := range files {
		f.Err = cmp.Or(f.Err, err)
	}
}

// replaceAll writes all files before it flushes any, because they share blocks of the directory and of its inodes.
func replaceAll(dir string, files []*File, mode fs.FileMode) {
	opened := make([]*os.File, len(files))

	for k, f := range files {
		if opened[k], f.Err = createNew(filepath.Join(dir, f.Name+".new"), mode); f.Err == nil {
			_, f.Err = opened[k].Write(f.Data)
		}
	}

	var flushing errgroup.Group

	flushing.SetLimit(flushers)

	for k, f := range files {
		if opened[k] != nil {
			flushing.Go(func() error {
				f.Err = errors.Join(f.Err, opened[k].Sync(), opened[k].Close())
				return nil
			})
		}
	}

	_ = flushing.Wait() // Each file has its own error.

	for _, f := range files {
		path := filepath.Join(dir, f.Name)
		if f.Err == nil {
			f.Err = platform.Rename(path+".new", path)
		}

		if f.Err != nil {
			_ = os.Remove(path + ".new") // The next write of the file tries again.
		}
	}
}
