package move

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/statesync/cutoffs"
	"github.com/phantom-paradox/paradox/storage"
)

// cutoffsMagic begins the file of cutoffs that accompanies a snapshot.
const cutoffsMagic = "paradox/cutoff/1\n"

// WriteCutoffs writes the cutoffs of a home as a frame, if it has any. The node may run.
func WriteCutoffs(ctx context.Context, c *config.Config, f *network.File, w io.Writer) error {
	data, err := export(ctx, c, "/cutoffs", func(store *storage.Store) ([]byte, error) { return cutoffs.Export(store, f) })
	if err != nil {
		return fmt.Errorf("reading the cutoffs: %w", err)
	}

	return writeFrame(w, cutoffsMagic, data)
}

// ImportCutoffs adds the output of WriteCutoffs to a home that has imported a snapshot. Its node still asks its peers.
func ImportCutoffs(c *config.Config, f *network.File, r io.Reader) error {
	data, err := readFrame(bufio.NewReader(r), cutoffsMagic, "list of cutoffs", cutoffs.MaxBytes)
	if err != nil {
		return err
	}

	if data == nil {
		return errors.New("it is not a file of cutoffs")
	}

	return importCutoffs(c, f, data, false)
}

// importCutoffs stores the result of cutoffs.Export. isOwn is set if that ran on the node's previous home.
func importCutoffs(c *config.Config, f *network.File, data []byte, isOwn bool) error {
	if data == nil {
		return nil
	}

	report, err := cutoffs.Parse(data)
	if err != nil {
		return fmt.Errorf("%w: %w", keys.ErrDamaged, err)
	}

	return report.Import(c.DataDir(), f, isOwn)
}
