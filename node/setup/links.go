package setup

import (
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/node/config"
)

// CheckLinks returns an error if a part of a node's home is a link whose target is missing. The node would take that
// part for absent, and begin it anew.
func CheckLinks(c *config.Config) error {
	paths := append(guardedPaths(c), c.NetworkFile())

	entries, _ := os.ReadDir(c.Home) // The code that reads the home reports that error.
	for _, entry := range entries {
		if isNodeFile(c, entry.Name()) {
			paths = append(paths, filepath.Join(c.Home, entry.Name()))
		}
	}

	for _, name := range []string{"db", "LOCK", "NETWORK"} {
		paths = append(paths, filepath.Join(c.DataDir(), name))
	}

	return symlink.Check(paths...)
}
