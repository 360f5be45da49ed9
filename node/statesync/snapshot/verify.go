package snapshot

import (
	"cmp"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// Verify checks the settled state of a stopped node as an import checks a snapshot: its elements must sum to the
// digest in a certificate that the members have signed. It writes nothing.
func Verify(store *storage.Store, f *network.File) (*Info, error) {
	states, _, err := OpenState(store)
	if err != nil {
		return nil, err
	}

	written, out := io.Pipe()
	exported := make(chan error, 1)

	go func() {
		_, err := Export(store, f, out)
		out.CloseWithError(err)

		exported <- err
	}()

	staged, invalid := read(f, written, unwritten{Bucket: states})
	_, _ = io.Copy(io.Discard, written) // It fails only with the error of the export.

	if err := cmp.Or(<-exported, invalid); err != nil {
		return nil, err
	}

	state, err := ledger.Load(f, states)
	if err != nil {
		return nil, err
	}

	if state.Digest() != [32]byte(staged.Info.State) {
		return nil, fmt.Errorf("%w: its stored sum is not that of its elements", ledger.ErrSnapshot)
	}

	return &staged.Info, nil
}

// unwritten lets an import read the members from a stored state, and discards its writes.
type unwritten struct{ *storage.Bucket }

func (unwritten) Apply([]ledger.Change) error { return nil }

// StateKeys selects the settled state as of a snapshot of the store, and returns its height.
func StateKeys(store *storage.Store, moment *storage.Snapshot, f *network.File) (storage.Keys, uint64, error) {
	recs, err := records.Open(store)
	if err != nil {
		return nil, 0, err
	}

	name, err := recs.StateBucketAt(moment)
	if err != nil {
		return nil, 0, err
	}

	states, err := openStates(store, cmp.Or(name, stateBucket))
	if err != nil {
		return nil, 0, err
	}

	state, err := ledger.Load(f, frozen{moment: moment, bucket: states})
	if err != nil {
		return nil, 0, fmt.Errorf("loading the settled state: %w", err)
	}

	return storage.BucketKeys(states.Name()), state.Height(), nil
}
