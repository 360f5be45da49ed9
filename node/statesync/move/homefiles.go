package move

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/node/webhook"
)

// importFiles makes the files of the webhook and of the catalogues those of the old home.
func importFiles(c *config.Config, header *movefile.Header) error {
	for _, name := range webhook.HomeFiles() {
		text, isCarried := header.Webhook[name]
		if err := replaceFile(filepath.Join(c.Home, name), text, isCarried); err != nil {
			return fmt.Errorf("storing the webhook's progress: %w", err)
		}
	}

	if len(header.Catalogues) == 0 {
		return nil
	}

	err := os.MkdirAll(c.CatalogueDir(), 0o700)
	if err == nil {
		err = atomicfile.Write(movefile.CataloguePath(c), header.Catalogues, 0o600)
	}

	if err != nil {
		return fmt.Errorf("storing the notes on catalogues: %w", err)
	}

	return nil
}

// replaceFile writes a file, or clears one that the old home did not have.
func replaceFile(path string, text []byte, isCarried bool) error {
	if !isCarried {
		return atomicfile.Clear(path)
	}

	return atomicfile.Write(path, text, 0o600)
}
