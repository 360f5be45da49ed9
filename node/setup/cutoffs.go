package setup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/statesync/move"
)

// cutoffsSuffix follows the name of a snapshot in that of the file with its cutoffs.
const cutoffsSuffix = ".cutoffs"

// ExportCutoffs writes a home's cutoffs beside the file of its snapshot, and returns their path, or "" if it has none.
func ExportCutoffs(ctx context.Context, c *config.Config, snapshotPath string) (string, error) {
	f, err := LoadNetwork(c)
	if err != nil {
		return "", err
	}

	var data bytes.Buffer
	if err := move.WriteCutoffs(ctx, c, f, &data); err != nil || data.Len() == 0 {
		return "", err
	}

	path := snapshotPath + cutoffsSuffix

	return path, atomicfile.Write(path, data.Bytes(), 0o644)
}

// ImportCutoffs adds the cutoffs that lie beside the file of a snapshot, if any, to the home that has imported it.
func ImportCutoffs(c *config.Config, snapshotPath string) error {
	path := snapshotPath + cutoffsSuffix
	if !isRegular(path) {
		return nil
	}

	f, err := LoadNetwork(c)
	if err != nil {
		return err
	}

	file, err := os.Open(path)
	if err != nil {
		return err
	}

	if err := errors.Join(move.ImportCutoffs(c, f, file), file.Close()); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}

	return nil
}

func isRegular(path string) bool {
	info, err := os.Stat(path)

	return err == nil && info.Mode().IsRegular()
}
