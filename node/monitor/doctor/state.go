package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// errStateLost means that a database has sound files, but not the state that they should hold.
var errStateLost = errors.New("it lacks its state")

// stateHeight returns the height of the state in a stopped node's database, after it has checked every entry against
// the digest in the height's certificate. It is 0 if the database has no state yet.
func stateHeight(ctx context.Context, dir string, f *network.File) (height uint64, err error) {
	err = storage.Inspect(ctx, dir, func(store *storage.Store) (err error) {
		if height, err = checkState(ctx, store, f); err != nil && ctx.Err() == nil {
			return fmt.Errorf("%w: %w", errStateLost, err)
		}

		return cmp.Or(err, ctx.Err())
	})

	switch {
	case errors.Is(err, storage.ErrNoDatabase) && !records.IsBoundDir(dir):
		return 0, nil
	case errors.Is(err, storage.ErrNoDatabase):
		return 0, fmt.Errorf("%w: a node has run in %s, and its database is gone", errStateLost, dir)
	case errors.Is(err, storage.ErrCorrupted):
		return 0, usererr.Mark(errStateLost, err)
	}

	return height, err
}

func checkState(ctx context.Context, store *storage.Store, f *network.File) (uint64, error) {
	written, out := io.Pipe()
	checked := make(chan error, 1)

	defer context.AfterFunc(ctx, func() { out.CloseWithError(ctx.Err()) })()

	go func() {
		err := snapshot.Check(written)
		_, _ = io.Copy(io.Discard, written) // A pipe fails only when its writer closes it.

		checked <- err
	}()

	info, err := snapshot.Export(store, f, out)
	out.CloseWithError(err)

	switch damage := <-checked; {
	case errors.Is(err, snapshot.ErrNothingSettled):
		return 0, checkNothingSettled(store)
	case err != nil || damage != nil:
		return 0, cmp.Or(err, damage)
	}

	return info.Height, nil
}

// checkNothingSettled returns an error if a database without a state has a certificate that follows a settled height.
func checkNothingSettled(store *storage.Store) error {
	recs, err := records.Open(store)
	if err != nil {
		return err
	}

	later, err := recs.HeaderFrom(2)
	if err == nil && later != nil {
		return fmt.Errorf("it has the certificate of height %d, and no balances", later.Height)
	}

	return err
}
