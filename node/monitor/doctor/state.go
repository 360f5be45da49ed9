package doctor

import (
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// errStateLost means that a database has sound files, but not the state that they should hold.
var errStateLost = errors.New("it lacks its state")

// stateHeight returns the height of the state in a stopped node's database, after it has checked every element against
// the digest in the height's certificate. It is 0 if the database has no state yet.
func stateHeight(ctx context.Context, dir string, f *network.File) (height uint64, err error) {
	err = storage.Inspect(ctx, dir, func(store *storage.Store) (err error) {
		if height, err = checkState(store, f); err != nil {
			return fmt.Errorf("%w: %w", errStateLost, err)
		}

		return nil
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

func checkState(store *storage.Store, f *network.File) (uint64, error) {
	info, err := snapshot.Verify(store, f)
	if errors.Is(err, snapshot.ErrNothingSettled) {
		return 0, checkNothingSettled(store)
	} else if err != nil {
		return 0, err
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
