package archive

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
)

// fetchPrefix and a number are the name of a temporary directory.
const fetchPrefix = "fetch-"

// A Fetcher gets a published snapshot without a running node.
type Fetcher struct {
	File      *network.File
	Dir       string        // in which a temporary directory holds the blocks in transit
	Bootstrap []string      // peers besides those of the network file
	Gateways  []string      // trustless IPFS gateways
	Timeout   time.Duration // for peers to deliver a few blocks; 0: storage.DefaultFetchTimeout
	NoRetry   bool          // a missing chunk ends the fetch; by default it is requested until the context ends
}

// Fetch passes the snapshot under a root to take, which must verify it. A block that no peer or gateway delivers is storage.ErrNotFound.
func (f *Fetcher) Fetch(ctx context.Context, id ledger.CID, take func(r io.Reader, size int64) error) (err error) {
	rootID, err := cid.Cast([]byte(id))
	if err != nil {
		return fmt.Errorf("reading the snapshot's CID: %w", err)
	}

	removeStaleFetches(f.Dir)
	dir, err := os.MkdirTemp(f.Dir, fetchPrefix)
	if err != nil {
		return fmt.Errorf("making a directory for blocks: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()

	host, err := f.openHost(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, host.Close()) }()

	ipfs, err := storage.NewIPFS(storage.IPFSConfig{Store: store, Host: host.LibP2P(), Routing: host.Routing(), Gateways: f.Gateways})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, ipfs.Close()) }()

	fetch := func(ids ...cid.Cid) ([][]byte, error) {
		blocks, err := ipfs.FetchMany(ctx, ids, storage.FetchOptions{Timeout: f.Timeout})
		if err != nil {
			return nil, err
		}
		return blocks, ipfs.DeleteUnpinned(ctx, ids...)
	}
	if !f.NoRetry {
		fetch = retryAfterRoot(ctx, fetch)
	}
	return readChunks(rootID, fetch, take)
}

// retryAfterRoot repeats fetches that find nothing until ctx ends, once one has succeeded: a wrong CID fails early, and a stall loses no
// progress. It needs no pause, since each fetch waits for peers.
func retryAfterRoot(ctx context.Context, fetch func(...cid.Cid) ([][]byte, error)) func(...cid.Cid) ([][]byte, error) {
	hasRoot := false
	return func(ids ...cid.Cid) ([][]byte, error) {
		blocks, err := fetch(ids...)
		for hasRoot && errors.Is(err, storage.ErrNotFound) {
			missing := err
			if blocks, err = fetch(ids...); err != nil && ctx.Err() != nil {
				return nil, fmt.Errorf("%w: %w", ctx.Err(), missing)
			}
		}

		hasRoot = hasRoot || err == nil
		return blocks, err
	}
}

// removeStaleFetches deletes the directories of killed fetches. A failure only costs space, so it is ignored.
func removeStaleFetches(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() && strings.TrimRight(e.Name(), "0123456789") == fetchPrefix {
			_ = storage.Remove(filepath.Join(dir, e.Name())) // a running fetch holds its lock
		}
	}
}

// openHost joins the network with a new key, since the home's key may be in use elsewhere.
func (f *Fetcher) openHost(ctx context.Context) (*p2p.Host, error) {
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, fmt.Errorf("making a temporary key: %w", err)
	}
	return p2p.New(ctx, p2p.Config{Key: private, Prefix: f.File.Prefix(), Bootstrap: slices.Concat(f.Bootstrap, f.File.Bootstrap),
		Agent: "paradox/snapshot", Logger: slog.New(slog.DiscardHandler)})
}
