package records

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/storage"
)

// storeOfSchema returns a store whose records have a schema, and those records without a migration.
func storeOfSchema(t *testing.T, schema int) *Store {
	t.Helper()

	store, err := storage.Open(t.TempDir(), storage.Options{})
	check(t, err)
	t.Cleanup(func() { check(t, store.Close()) })

	bucket, err := store.Bucket(bucketName, make([]storage.Migration, schema-1)...)
	check(t, err)

	return &Store{store: store, bucket: bucket}
}

func TestOpeningRaisesTheSchemaAndKeepsTheRecords(t *testing.T) {
	keys := openHome(t, t.TempDir())
	height := newSample(1, 3)
	keys.write((*sample).asKeys, height)

	old := storeOfSchema(t, 2)
	check(t, keys.bucket.Iterate(nil, func(k, v []byte) bool {
		check(t, old.bucket.Set(k, v, storage.Buffered))

		return true
	}))

	s, err := Open(old.store)
	check(t, err)
	wantWhole(t, s, height)

	if _, err := old.store.Bucket(bucketName, storage.Retired); !errors.Is(err, storage.ErrNewer) {
		t.Errorf("as schema 2: got %v, want %v", err, storage.ErrNewer)
	}

	if _, err := old.store.Bucket(bucketName, storage.Retired, storage.Retired); err != nil {
		t.Errorf("as schema 3: got %v, want the bucket", err)
	}
}

func TestTheFirstSchemaIsRefused(t *testing.T) {
	if _, err := Open(storeOfSchema(t, 1).store); !errors.Is(err, storage.ErrRetiredSchema) {
		t.Errorf("got %v, want %v", err, storage.ErrRetiredSchema)
	}
}
