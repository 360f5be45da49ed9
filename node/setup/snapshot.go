package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// ExportSnapshot writes a snapshot of a home: from its data directory, or, while the node runs, from its operator's listener.
func ExportSnapshot(ctx context.Context, c *config.Config, w io.Writer) error {
	f, err := LoadNetwork(c)
	if err != nil {
		return err
	}
	if err := symlink.Check(c.DataDir()); err != nil {
		return err
	}
	if _, err := os.Stat(c.DataDir()); err != nil {
		return fmt.Errorf("home: %w; nothing to export", err)
	}

	return move.Snapshot(ctx, c, f, until{ctx: ctx, w: w})
}

// ImportSnapshot fills a new home with a snapshot, from which its node starts.
func ImportSnapshot(ctx context.Context, c *config.Config, r io.Reader) (*snapshot.Info, error) {
	f, err := LoadNetwork(c)
	if err != nil {
		return nil, err
	}
	return snapshot.ImportDir(c.DataDir(), f, until{ctx: ctx, r: r})
}

// FetchSnapshot gets a snapshot that an archive has published from a home's peers and gateways, and passes it to take, which must verify it.
func FetchSnapshot(ctx context.Context, c *config.Config, id ledger.CID, take func(r io.Reader, size int64) error) error {
	f, err := LoadNetwork(c)
	if err != nil {
		return err
	}

	fetcher := archive.Fetcher{File: f, Dir: c.Home, Bootstrap: c.P2P.Bootstrap, Gateways: c.IPFS.Gateways}
	err = fetcher.Fetch(ctx, id, take)
	if errors.Is(err, storage.ErrNotFound) {
		return fmt.Errorf("%w; an archive keeps only two snapshots: take its newest CID, and name it with --bootstrap", err)
	}
	return err
}

// until is a reader and writer that fails when its context ends.
type until struct {
	ctx context.Context
	r   io.Reader
	w   io.Writer
}

func (u until) Read(b []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.r.Read(b)
}

func (u until) Write(b []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.w.Write(b)
}
