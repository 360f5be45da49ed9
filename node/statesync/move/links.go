package move

import (
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/node/webhook"
)

// checkLinks returns an error if something that a move reads or writes is a link without a target, as on a volume that
// is not mounted. Otherwise `move out` would take that part for absent, and `move in` would fail halfway.
func checkLinks(c *config.Config) error {
	paths := []string{
		c.Home, c.KeyDir(), c.DataDir(), filepath.Join(c.DataDir(), "db"), filepath.Join(c.Home, records.MarkFile),
		c.CatalogueDir(), movefile.CataloguePath(c), duties.RecordPath(c), filepath.Join(c.DataDir(), sourceName),
	}
	for _, name := range webhook.HomeFiles() {
		paths = append(paths, filepath.Join(c.Home, name))
	}

	return symlink.Check(paths...)
}
