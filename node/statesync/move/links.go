package move

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/node/webhook"
)

// checkLinks returns an error if something that a move reads or writes is a link without a target, as on a volume that
// is not mounted. Otherwise `move out` would take that part for absent, and `move in` would fail halfway.
func checkLinks(c *config.Config) error {
	paths := []string{
		c.Home, c.KeyDir(), c.DataDir(), filepath.Join(c.DataDir(), "db"), filepath.Join(c.Home, records.MarkFile),
		c.CatalogueDir(), movefile.CataloguePath(c),
	}
	for _, name := range webhook.HomeFiles() {
		paths = append(paths, filepath.Join(c.Home, name))
	}

	for _, path := range paths {
		if _, _, err := follow(path); err != nil {
			return err
		}
	}

	return nil
}

// follow returns the target of a link, or else the path itself, which need not exist.
func follow(path string) (target string, isLink bool, _ error) {
	named, err := os.Readlink(filepath.Clean(path))
	if err != nil {
		return path, false, nil //nolint:nilerr // It is no link, and its user reports any other fault.
	}

	target, err = filepath.EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", true, usererr.Input.Errorf("%s is a link to %s, which does not exist; mount its volume, or correct "+
			"the link", path, named)
	}

	if err != nil {
		return "", true, fmt.Errorf("following the link %s: %w", path, err)
	}

	return target, true, nil
}
