package move

import (
	"errors"
	"fmt"
	"io/fs"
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
		err = replaceFile(movefile.CataloguePath(c), header.Catalogues, true)
	}

	if err != nil {
		return fmt.Errorf("storing the notes on catalogues: %w", err)
	}

	return nil
}

// replaceFile writes a file, or removes one that the old home did not have. The target of a link is emptied instead,
// since a link must keep its target.
func replaceFile(path string, text []byte, isCarried bool) error {
	target, isLink, err := follow(path)
	if err != nil {
		return err
	}

	if isCarried || isLink {
		return atomicfile.Write(target, text, 0o600)
	}

	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	return nil
}
