package storage

import (
	"bytes"
	"errors"
	"testing"
	"time"
)

func TestReadsSeeDeferredWrites(t *testing.T) {
	s, b := openPatient(t, Options{})
	check(t, b.Set([]byte("deleted"), nil, Buffered))

	before, batch := s.Commits(), s.Batch()
	batch.Delete(b, []byte("deleted"))
	check(t, errors.Join(deferSet(b, "key", []byte("old")), deferSet(b, "key", []byte("new")), batch.Defer()))

	wantKey(t, b, "deleted", false)
	wantKey(t, bucket(t, s, "other"), "key", false)

	if got, err := b.Get([]byte("key")); err != nil || string(got) != "new" {
		t.Errorf("got %q and %v, want the newest value", got, err)
	}

	for _, c := range []struct {
		prefix  string
		keys    int
		commits uint64
	}{{"x", 0, 0}, {"k", 1, 1}, {"", 1, 1}} {
		keys := 0

		check(t, b.Iterate([]byte(c.prefix), func(_, _ []byte) bool { keys++; return true }))

		if commits := s.Commits() - before; keys != c.keys || commits != c.commits {
			t.Errorf("under %q: got %d keys after %d commits, want %d after %d", c.prefix, keys, commits, c.keys, c.commits)
		}
	}
}

func TestADeferredBlockIsServedAndKeptWithoutACommitOfItsOwn(t *testing.T) {
	f := newIPFS(t, newHost(t), nil)
	s, data := f.cfg.Store, bytestring(300, 1)
	s.opts.MaxDelay = time.Hour
	before, id := s.Commits(), CIDOf(data)

	_, err := f.PutDeferred(t.Context(), "pool", data)
	check(t, errors.Join(err, f.Pin("height", id)))

	got, err := f.Get(t.Context(), id)
	size, sizeErr := f.blocks.GetSize(t.Context(), id)
	check(t, errors.Join(err, sizeErr))

	if commits := s.Commits() - before; !bytes.Equal(got, data) || size != len(data) || commits != 0 {
		t.Errorf("got %d bytes and the size %d after %d commits, want %d after none", len(got), size, commits, len(data))
	}

	check(t, f.DeleteUnpinned(t.Context(), id))

	if has, err := f.Has(t.Context(), id); !has || err != nil {
		t.Errorf("got stored %t and %v, want the pinned block kept", has, err)
	}
}
