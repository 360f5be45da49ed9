package client

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

var errDamaged = errors.New("damaged")

// A damage has the errors of the records that cannot be decoded, by their files. Each stops only the wishes that it
// may be the record of.
type damage map[string]error

// Error names the first file.
func (d damage) Error() string {
	return "reading an outbox: " + d[slices.Min(slices.Collect(maps.Keys(d)))].Error()
}

// among returns an error if a file with an ending is damaged, and has not been removed since.
func (d damage) among(suffix string) error {
	for path, cause := range d {
		if _, err := os.Stat(path); filepath.Ext(path) == suffix && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("reading an outbox: %w; this call may repeat its payment, so check the wallet's history, "+
				"and then remove %s", cause, path)
		}
	}

	return nil
}
