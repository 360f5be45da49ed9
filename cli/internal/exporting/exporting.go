// Package exporting copies a node's settled heights into a folder, from which an audit needs no node.
package exporting

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/history/audit"
	"github.com/phantom-paradox/paradox/wire"
)

// lockName is the lock file that prevents two exports from writing to one folder at the same time.
const lockName = ".lock"

// A Result describes a folder after an export.
type Result struct {
	Folder audit.Folder `json:"folder"`
	// Height is the node's newest settled height. The folder has every height up to it, except those in Missing.
	Height uint64 `json:"height"`
	// Added counts the files that were written. Repaired counts those among them that replaced a damaged file.
	Added    int `json:"added"`
	Repaired int `json:"repaired"`
	// Synced is false if the network may have settled more heights than the node knows.
	Synced bool `json:"synced"`
	// Missing has the heights that neither the folder nor the node has.
	Missing []wire.Gap `json:"-"`
}

// All adds the settled heights that a folder lacks, and replaces damaged files. Each file appears whole or not at all.
// timeout bounds the download of one height.
func All(ctx context.Context, node *client.Client, folder audit.Folder, timeout time.Duration) (*Result, error) {
	status, err := node.Status(ctx)
	if err != nil {
		return nil, err
	}

	served, err := node.Network(ctx)
	if err != nil {
		return nil, err
	}

	lock, err := lockFolder(string(folder))
	if err != nil {
		return nil, err
	}
	defer filelock.Release(lock) //nolint:errcheck // The file has no content.

	e := &exporter{
		node: node, network: served.Hash, timeout: timeout,
		Result: Result{Folder: folder, Height: status.Chain.Height, Synced: status.Synced},
	}
	if err := errors.Join(e.run(ctx), atomicfile.SyncDir(string(folder))); err != nil {
		return nil, err
	}

	return &e.Result, nil
}

func lockFolder(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}

	lock, err := os.OpenFile(filepath.Join(dir, lockName), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}

	err = filelock.TryLock(lock)
	if errors.Is(err, filelock.ErrHeld) {
		err = usererr.InUse.Errorf("another export is writing to %s", dir)
	}

	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}

	return lock, nil
}

type exporter struct {
	Result

	node    *client.Client
	network intent.Hash
	timeout time.Duration
	// lacksThrough is the last height of the latest gap that the node has reported, or 0. It is at most Height. No
	// height up to it is requested again.
	lacksThrough uint64
}

func (e *exporter) run(ctx context.Context) error {
	newest, err := e.Folder.Newest()
	if err != nil {
		return err
	}

	// Only the error matters here: it rejects a folder of another network before any height is written.
	if _, err := e.has(newest); err != nil {
		return err
	}

	for done := uint64(0); done < e.Height && ctx.Err() == nil; {
		// The folder has no files beyond newest, so the rest of the node's gap is recorded in one step.
		if done >= newest && done < e.lacksThrough {
			e.noteMissing(done+1, e.lacksThrough)

			done = e.lacksThrough

			continue
		}

		done++
		if err := e.complete(ctx, done); err != nil {
			return fmt.Errorf("exporting height %d: %w", done, err)
		}
	}

	return ctx.Err()
}

// has reports whether the folder has an intact file for a height.
func (e *exporter) has(height uint64) (bool, error) {
	_, err := e.batchIn(e.Folder.Path(height), height)

	switch {
	case errors.Is(err, audit.ErrOtherNetwork):
		return false, usererr.Input.Errorf("%w; give each network a folder of its own", err)
	case errors.Is(err, audit.ErrBadExport):
		return false, nil
	}

	return err == nil, err
}

// batchIn returns the CID of a file's batch, if the file is an intact export of the given height.
func (e *exporter) batchIn(path string, height uint64) (string, error) {
	export, err := audit.OpenExport(path, e.network, height)
	if err != nil {
		return "", err
	}
	defer export.Close()

	return export.Header.Batch.String(), export.CheckBlocks()
}

// complete downloads a height unless the folder has it. If the node lacks it too, it is recorded as missing.
func (e *exporter) complete(ctx context.Context, height uint64) error {
	if has, err := e.has(height); has || err != nil {
		return err
	}

	if height <= e.lacksThrough {
		e.noteMissing(height, height)

		return nil
	}

	// A file that exists at this point is damaged, so replacing it counts as a repair.
	_, statErr := os.Lstat(e.Folder.Path(height))

	err := e.download(ctx, height)
	if errors.Is(err, client.ErrUnknown) {
		e.noteMissing(height, height)

		e.lacksThrough = min(endOfGap(err, height), e.Height)

		return nil
	} else if err != nil {
		return err
	}

	e.Added++
	if !errors.Is(statErr, fs.ErrNotExist) {
		e.Repaired++
	}

	return nil
}

// endOfGap returns the last height of the gap that contains height, according to a node's refusal. It returns height
// if the refusal lists no such gap.
func endOfGap(refusal error, height uint64) uint64 {
	if problem, ok := errors.AsType[*client.Problem](refusal); ok {
		for _, gap := range problem.Missing {
			if gap.First <= height && height <= gap.Last {
				return gap.Last
			}
		}
	}

	return height
}

func (e *exporter) noteMissing(first, last uint64) {
	if n := len(e.Missing); n > 0 && e.Missing[n-1].Last+1 == first {
		e.Missing[n-1].Last = last
	} else {
		e.Missing = append(e.Missing, wire.Gap{First: first, Last: last})
	}
}
