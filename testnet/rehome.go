package testnet

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/node/config"
)

// rehome points the nodes and the wallets' home to the network file of a home that has been moved
// or copied. Their configurations name it by its absolute path.
func rehome(home string) error {
	nodes, err := os.ReadDir(filepath.Join(home, nodeDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("listing the nodes: %w", err)
	}
	dirs := []string{filepath.Join(home, clientDir)}
	for _, n := range nodes {
		dirs = append(dirs, filepath.Join(home, nodeDir, n.Name()))
	}

	path := filepath.Join(home, networkFile)
	for _, dir := range dirs {
		sources := config.Sources{Flags: map[string]any{"home": dir}}
		c, err := config.Load(sources) // The node reports a fault in its settings itself.
		if err != nil || c.Network == path || !filepath.IsAbs(c.Network) || filepath.Base(c.Network) != networkFile {
			continue
		}
		if _, err := config.Set(sources, "network", []string{path}); err != nil {
			return fmt.Errorf("the testnet's home has moved: %w", err)
		}
	}
	return nil
}
