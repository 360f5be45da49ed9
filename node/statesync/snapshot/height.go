package snapshot

import (
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// SettledHeight returns the height of a node's settled state. The node may run meanwhile.
func SettledHeight(store *storage.Store, f *network.File) (uint64, error) {
	states, _, err := OpenState(store)
	if err != nil {
		return 0, err
	}
	moment, err := store.Snapshot()
	if err != nil {
		return 0, err
	}
	defer moment.Close()

	state, err := ledger.Load(f, frozen{moment, states})
	if err != nil {
		return 0, fmt.Errorf("loading the settled state: %w", err)
	}
	return state.Height(), nil
}
