package backend

import (
	"errors"

	"github.com/phantom-paradox/paradox/node/api"
)

// pruned returns an api.PrunedError for a height that is older than those that this node keeps.
func (be *Backend) pruned(height uint64) error {
	first, err := be.Records.FirstComplete()
	if err != nil || height == 0 || height >= first {
		return err
	}
	return &api.PrunedError{Height: height, First: first, Archives: be.Archives.URLs()}
}

// unknownIntent returns the error for an intent without a record. Anyone can ask for one, so it reads two keys and asks no peer.
func (be *Backend) unknownIntent() error {
	first, err := be.Records.FirstComplete()
	switch {
	case err != nil:
		return err
	case first == 1:
		return api.ErrNotFound
	}
	return &api.NotKeptError{First: first, Archives: be.Archives.URLs()}
}

func isPruned(err error) bool {
	_, ok := errors.AsType[*api.PrunedError](err)
	return ok
}

// history returns what the node keeps of the settled heights.
func (be *Backend) history() api.StatusHistory {
	r, s := be.Pruner.Report(), be.Snapshots.Newest()
	return api.StatusHistory{First: r.First, Archive: be.Settings.History.Archive, Used: api.Decimal(r.Used), Bound: api.Decimal(r.Bytes), Limits: r.Limits.String(),
		Snapshot: s.CID, SnapshotHeight: s.Height}
}
