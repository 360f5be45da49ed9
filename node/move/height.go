package move

import (
	"bufio"
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/internal/unsettled"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/storage"
)

// heightMagic begins the frame of the unsettled height, which lies between the vote log and the snapshot.
// It is no longer than noState, so a reader that looks for it never waits for more than a file has.
const heightMagic = "paradox/open/1\n"

// exportHeight returns the unsettled height and the voids of a retired home, or nothing if it holds none.
func exportHeight(ctx context.Context, c *config.Config, f *network.File) ([]byte, error) {
	return export(ctx, c, "/unsettled", func(store *storage.Store) ([]byte, error) {
		return unsettled.Export(ctx, store, f)
	})
}

// readHeight reads the frame of the unsettled height, and returns nil if there is none.
func readHeight(in *bufio.Reader) (*unsettled.Height, error) {
	data, err := readFrame(in, heightMagic, "unsettled height", unsettled.MaxBytes)
	if err != nil || data == nil {
		return nil, err
	}

	h, err := unsettled.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%w: its unsettled height: %w", keys.ErrDamaged, err)
	}
	return h, nil
}
