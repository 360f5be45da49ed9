package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

func openChainStore(t *testing.T, dir string) chainStore {
	t.Helper()

	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = store.Close() })

	bucket, err := store.Bucket("chain")
	if err != nil {
		t.Fatal(err)
	}

	return chainStore{Bucket: bucket, store: store}
}

// withLostValue returns a store with the keys a, b and c, which has lost the value of b.
func withLostValue(t *testing.T) chainStore {
	t.Helper()

	dir := t.TempDir()
	c := openChainStore(t, dir)

	err := c.Write([]ledger.Change{
		{Key: []byte("a"), Value: []byte{1}},
		{Key: []byte("b"), Value: make([]byte, 32<<10)},
		{Key: []byte("c"), Value: []byte{1}},
	})
	if err := errors.Join(err, c.store.Close(), os.Truncate(filepath.Join(dir, "db", "000001.vlog"), 100)); err != nil {
		t.Fatal(err)
	}

	return openChainStore(t, dir)
}

func TestALostRecordOfTheChainIsAbsent(t *testing.T) {
	if got, err := withLostValue(t).Get([]byte("b")); got != nil || err != nil {
		t.Errorf("got %d bytes, %v; want no value", len(got), err)
	}

	got := ""

	err := withLostValue(t).Iterate(nil, func(key, _ []byte) bool {
		got += string(key)

		return true
	})
	if got != "ac" || err != nil {
		t.Errorf("got the keys %q, %v; want a and c", got, err)
	}
}
