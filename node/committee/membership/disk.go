package membership

import (
	"fmt"

	"github.com/phantom-paradox/paradox/storage"
)

// bucketName is the bucket of the approvals. It is part of the format of a data directory.
const bucketName = "council"

// A DiskStore is the Disk of a node.
type DiskStore struct{ bucket *storage.Bucket }

// OpenDisk opens the approvals of a data directory.
func OpenDisk(store *storage.Store) (*DiskStore, error) {
	bucket, err := store.Bucket(bucketName)
	if err != nil {
		return nil, fmt.Errorf("opening the approvals: %w", err)
	}
	return &DiskStore{bucket}, nil
}

// Save stores an approval durably.
func (d *DiskStore) Save(key, value []byte) error { return d.bucket.Set(key, value, storage.Durable) }

// Remove deletes an approval. A crash may bring it back; it has lapsed and is deleted again.
func (d *DiskStore) Remove(key []byte) error { return d.bucket.Delete(key, storage.Buffered) }

// Load visits all approvals.
func (d *DiskStore) Load(fn func(key, value []byte) bool) error { return d.bucket.Iterate(nil, fn) }
