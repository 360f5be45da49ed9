package storage

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// peeked returns the value that Peek finds in the bucket notes.
func peeked(dir string) (value string, err error) {
	err = Peek(dir, func(r Reader) error {
		return r.Scan("notes", Range{}, func(_, v []byte) bool {
			value = string(v)
			return false
		})
	})
	return value, err
}

func TestPeekReadsAClosedAndACrashedStore(t *testing.T) {
	dir, crashed := filepath.Join(t.TempDir(), "data"), t.TempDir()
	if got, err := peeked(dir); got != "" || err != nil {
		t.Errorf("no store: got %q and %v, want nothing", got, err)
	}

	store, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	notes, err := store.Bucket("notes")
	if err != nil {
		t.Fatal(err)
	}
	if err := notes.Set([]byte("key"), []byte("value"), Durable); err != nil {
		t.Fatal(err)
	}
	if _, err := peeked(dir); !errors.Is(err, ErrLocked) {
		t.Errorf("open store: got %v, want ErrLocked", err)
	}

	if err := errors.Join(copyStore(crashed, os.DirFS(dir)), store.Close()); err != nil {
		t.Fatal(err)
	}
	for what, dir := range map[string]string{"closed": dir, "crashed": crashed} {
		if got, err := peeked(dir); got != "value" || err != nil {
			t.Errorf("%s store: got %q and %v, want the value", what, got, err)
		}
	}
}
