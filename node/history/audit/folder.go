package audit

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// namesAtOnce bounds the names of a folder that are in memory.
const namesAtOnce = 1024

// A Folder is the path of a directory that has the exported batch of each height as HEIGHT.car.
type Folder string

// Path returns the path of a height's file.
func (f Folder) Path(height uint64) string { return filepath.Join(string(f), fileName(height)) }

func fileName(height uint64) string { return strconv.FormatUint(height, 10) + ".car" }

// Newest returns the greatest height that has a file, or 0. It ignores files with other names.
func (f Folder) Newest() (newest uint64, err error) {
	dir, err := os.Open(string(f) + string(filepath.Separator)) // With the separator, a pipe fails and does not block.
	if err != nil {
		return 0, err
	}
	defer dir.Close()

	for {
		names, err := dir.Readdirnames(namesAtOnce)
		if errors.Is(err, io.EOF) {
			return newest, nil
		}

		if err != nil {
			return 0, err
		}

		for _, name := range names {
			if height, _ := strconv.ParseUint(strings.TrimSuffix(name, ".car"), 10, 64); name == fileName(height) {
				newest = max(newest, height)
			}
		}
	}
}
