package records

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A vote is flushed to the disk before Append returns, or a loss of power could forget a vote that others have
// seen.
func TestAVoteIsFlushedBeforeAppendReturns(t *testing.T) {
	dir, key := filepath.Join(t.TempDir(), "data"), intent.Key{1}
	if err := InitVoteLog(dir, key); err != nil {
		t.Fatal(err)
	}
	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	l, err := OpenVoteLog(store, key)
	if err != nil {
		t.Fatal(err)
	}

	before := store.Flushes()
	if err := l.Append(ledger.Instance{}, []byte("a vote")); err != nil {
		t.Fatal(err)
	}

	if got := store.Flushes() - before; got != 1 {
		t.Errorf("got %d flushes, want 1", got)
	}
	if err := errors.Join(l.Close(), store.Close()); err != nil {
		t.Error(err)
	}
}
