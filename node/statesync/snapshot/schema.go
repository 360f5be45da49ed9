package snapshot

import (
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/storage"
)

// A state's bucket has schema 1 until it holds an amended state, and 2 from then on. So release 0.11.0 can open the
// directory before an adoption. After one it asks for the newer version, and does not call the state invalid.

// keepKeys is the migration to schema 2.
func keepKeys(*storage.Bucket, *storage.Batch) error { return nil }

// openStates opens a state's bucket, and leaves its schema as it is.
func openStates(store *storage.Store, name string) (*storage.Bucket, error) {
	states, err := store.Bucket(name)
	if errors.Is(err, storage.ErrNewer) {
		return store.Bucket(name, keepKeys)
	}

	return states, err
}

// MarkAmended raises the schema of a state's bucket. It comes before an amended state becomes the node's.
func MarkAmended(store *storage.Store, states *storage.Bucket) error {
	if _, err := store.Bucket(states.Name(), keepKeys); err != nil {
		return fmt.Errorf("marking the state as amended: %w", err)
	}

	return nil
}
