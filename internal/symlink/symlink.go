// Package symlink follows the symbolic links with which an operator has moved parts of a home to other places.
//
// A link whose target is missing usually leads to a volume that is not mounted. To the system that is a file which does
// not exist, and a command would go on as in a new home. Here it is an error of its own.
package symlink

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrDangling means that the target of a link is missing. It does not match fs.ErrNotExist.
var ErrDangling = usererr.Unusable.Errorf("its target is missing")

// Check returns ErrDangling if a path is a link without a target, or lies below one. A path need not exist.
func Check(paths ...string) error {
	for _, path := range paths {
		for path = filepath.Clean(path); isMissing(path) && path != filepath.Dir(path); path = filepath.Dir(path) {
			if target, err := os.Readlink(path); err == nil {
				return fmt.Errorf("%s is a link to %s, and %w; mount that volume, or correct the link",
					path, target, ErrDangling)
			}
		}
	}

	return nil
}

func isMissing(path string) bool {
	_, err := os.Stat(path)

	return errors.Is(err, fs.ErrNotExist)
}

// Is reports whether a path is a link.
func Is(path string) bool {
	info, err := os.Lstat(filepath.Clean(path))

	return err == nil && info.Mode()&fs.ModeSymlink != 0
}

// Follow returns the target of a link, and any other path as it is.
func Follow(path string) (string, error) {
	if !Is(path) {
		return path, nil
	}

	if err := Check(path); err != nil {
		return "", err
	}

	return filepath.EvalSymlinks(path)
}
