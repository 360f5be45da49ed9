package snapshot

import (
	"errors"

	"github.com/phantom-paradox/paradox/storage"
)

// openStates opens a state's bucket, and leaves its schema as it is. Stored homes have schema 1, or schema 2 if 0.12.0
// has written an amended state to them. The keys and values are the same in both.
func openStates(store *storage.Store, name string) (*storage.Bucket, error) {
	states, err := store.Bucket(name)
	if errors.Is(err, storage.ErrNewer) {
		return store.Bucket(name, func(*storage.Bucket, *storage.Batch) error { return nil })
	}

	return states, err
}
