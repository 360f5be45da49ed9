package membership

import (
	"fmt"

	"github.com/phantom-paradox/paradox/storage"
)

// The buckets of the approvals are part of the format of a data directory. Those of amendments have their own,
// because 0.11.0 does not start if the first holds an approval that it cannot read.
const (
	bucketName           = "council"
	amendmentsBucketName = "amendments"
)

// A DiskStore is the Disk of a node.
type DiskStore struct{ members, amendments *storage.Bucket }

// OpenDisk opens the approvals of a data directory.
func OpenDisk(store *storage.Store) (*DiskStore, error) {
	members, err := store.Bucket(bucketName)
	if err != nil {
		return nil, fmt.Errorf("opening the approvals: %w", err)
	}
	amendments, err := store.Bucket(amendmentsBucketName)
	if err != nil {
		return nil, fmt.Errorf("opening the approvals of amendments: %w", err)
	}
	return &DiskStore{members: members, amendments: amendments}, nil
}

func (d *DiskStore) bucketOf(key []byte) *storage.Bucket {
	if len(key) > memberKeyBytes {
		return d.amendments
	}
	return d.members
}

// Save stores an approval durably.
func (d *DiskStore) Save(key, value []byte) error {
	return d.bucketOf(key).Set(key, value, storage.Durable)
}

// Remove deletes an approval. A crash may bring it back; it has lapsed and is deleted again.
func (d *DiskStore) Remove(key []byte) error { return d.bucketOf(key).Delete(key, storage.Buffered) }

// Load visits all approvals.
func (d *DiskStore) Load(fn func(key, value []byte) bool) error {
	more := true
	err := d.members.Iterate(nil, func(key, value []byte) bool {
		more = fn(key, value)
		return more
	})
	if err != nil || !more {
		return err
	}
	return d.amendments.Iterate(nil, fn)
}
